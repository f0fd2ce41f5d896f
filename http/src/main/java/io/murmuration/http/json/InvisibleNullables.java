package io.murmuration.http.json;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the fields with a {@code @Nullable} that only the class file retains (JVM specification, chapter 4). Kotlin
 * marks its nullable types in that way.
 */
final class InvisibleNullables {
    private final DataInputStream in;
    private final Map<Integer, String> texts = new HashMap<>();

    private InvisibleNullables(InputStream file) {
        in = new DataInputStream(new BufferedInputStream(file));
    }

    /** The annotation's name by that of the field; empty if the class file cannot be read. */
    static Map<String, String> of(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file == null ? Map.of() : new InvisibleNullables(file).fields();
        } catch (IOException unreadable) {
            return Map.of();
        }
    }

    private Map<String, String> fields() throws IOException {
        in.skipNBytes(8); // the magic number and the version
        readConstants();
        in.skipNBytes(6); // the flags, the class and its superclass
        in.skipNBytes(2L * in.readUnsignedShort()); // the interfaces
        Map<String, String> found = new HashMap<>();
        for (int fields = in.readUnsignedShort(); fields > 0; fields--) {
            in.skipNBytes(2); // the flags
            String field = text();
            in.skipNBytes(2); // the type
            for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                boolean wanted = text().equals("RuntimeInvisibleAnnotations");
                int length = in.readInt();
                in.skipNBytes(wanted ? 0 : length);
                for (int left = wanted ? in.readUnsignedShort() : 0; left > 0; left--) {
                    String type = annotation();
                    if (type.endsWith("/Nullable;")) {
                        found.put(field, type.substring(1, type.length() - 1).replace('/', '.'));
                    }
                }
            }
        }
        return found;
    }

    private void readConstants() throws IOException {
        int count = in.readUnsignedShort();
        for (int index = 1; index < count; index++) {
            switch (in.readUnsignedByte()) {
                case 1 -> texts.put(index, in.readUTF());
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> {
                    in.skipNBytes(8);
                    index++; // a long or double takes two places
                }
                default -> throw new IOException("The class file has a newer format.");
            }
        }
    }

    private String annotation() throws IOException {
        String type = text();
        for (int elements = in.readUnsignedShort(); elements > 0; elements--) {
            in.skipNBytes(2);
            skipValue();
        }
        return type;
    }

    private void skipValue() throws IOException {
        switch (in.readUnsignedByte()) {
            case '@' -> annotation();
            case 'e' -> in.skipNBytes(4);
            case '[' -> {
                for (int left = in.readUnsignedShort(); left > 0; left--) {
                    skipValue();
                }
            }
            default -> in.skipNBytes(2);
        }
    }

    private String text() throws IOException {
        return texts.getOrDefault(in.readUnsignedShort(), "");
    }
}
