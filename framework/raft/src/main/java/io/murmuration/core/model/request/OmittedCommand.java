package io.murmuration.core.model.request;

import io.murmuration.core.model.Encoded;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Stands in the log for a command that was refused for disk space. It has a reserved serializer id, the command's
 * manifest, and a CRC32C that tells commands apart. No replica of any release decodes an aborted command, so it needs
 * no feature level.
 */
public final class OmittedCommand {
    private static final int SERIALIZER = -0x4F4D54;

    private OmittedCommand() {}

    /** Replaces a command, but keeps any source and idempotency key around it. */
    public static Encoded of(Encoded logged) {
        Encoded asked = SourcedCommand.unwrap(logged);
        KeyedCommand keyed = KeyedCommand.of(asked);
        return SourcedCommand.wrap(
                SourcedCommand.sourceOf(logged),
                keyed == null
                        ? checksumOf(asked)
                        : new KeyedCommand(
                                        keyed.spellings(),
                                        keyed.fingerprint(),
                                        checksumOf(keyed.command()),
                                        keyed.account())
                                .wrapped());
    }

    /** Takes a command without its source and key. */
    public static boolean isOmitted(Encoded command) {
        return command.serializer() == SERIALIZER;
    }

    private static Encoded checksumOf(Encoded command) {
        CRC32C crc = new CRC32C();
        crc.update(command.bytes());
        return new Encoded(
                SERIALIZER,
                command.manifest(),
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }
}
