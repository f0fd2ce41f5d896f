package io.murmuration.examples.bank.payments;

import java.io.IOException;
import java.nio.file.Path;

/** A payment file is refused as a whole, before any row is returned. The message names the cause and the remedy. */
public final class PaymentFileException extends IOException {
    private static final long serialVersionUID = 1L;

    PaymentFileException(Path path, String reason) {
        super("Cannot load " + path + ": " + reason + " No payment was sent.");
    }
}
