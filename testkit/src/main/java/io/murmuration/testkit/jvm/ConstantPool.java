package io.murmuration.testkit.jvm;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Changes class names in the constant pool of a class file (JVMS §4.4). The agent needs no change to any instruction,
 * so it does without a bytecode library, which would be on users' class paths and refuse newer class files.
 */
final class ConstantPool {
    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int METHOD = 10;
    private static final int COUNT_AT = 8;

    private final ByteBuffer file;
    /** The position of each entry's tag; 0 for the unused entries. */
    private final int[] entries;

    private final int end;

    ConstantPool(byte[] classFile) {
        file = ByteBuffer.wrap(classFile);
        entries = new int[file.getChar(COUNT_AT)];
        int at = COUNT_AT + 2;
        int index = 1;
        while (index < entries.length) {
            entries[index] = at;
            int size = size(at);
            // A long or a double takes two entries.
            index += file.get(at) != UTF8 && size == 9 ? 2 : 1;
            at += size;
        }
        end = at;
    }

    private int size(int at) {
        return switch (file.get(at)) {
            case UTF8 -> 3 + file.getChar(at + 1);
            case CLASS, 8, 16, 19, 20 -> 3;
            case 15 -> 4;
            case 3, 4, 9, METHOD, 11, 12, 17, 18 -> 5;
            case 5, 6 -> 9;
            default -> throw new IllegalStateException("A class file has the unknown constant " + file.get(at) + ".");
        };
    }

    /** Returns the class file of the same class under another internal name. */
    byte[] renamed(String name) {
        int thisClass = entries[file.getChar(end + 2)];
        ByteBuffer changed = ByteBuffer.wrap(withClass(name));
        changed.putChar(thisClass + 1, (char) entries.length);
        return changed.array();
    }

    /** Returns a class file that calls the static methods with these names on another class. */
    byte[] redirected(Set<String> methods, String owner) {
        ByteBuffer changed = ByteBuffer.wrap(withClass(owner));
        int found = 0;
        for (int at : entries) {
            if (at != 0 && file.get(at) == METHOD && methods.contains(methodName(at))) {
                changed.putChar(at + 1, (char) (entries.length + 1));
                found++;
            }
        }
        if (found != methods.size()) {
            throw new IllegalStateException("Expected calls of " + methods + ", but found " + found + ".");
        }
        return changed.array();
    }

    private String methodName(int at) {
        int nameAndType = entries[file.getChar(at + 3)];
        int name = entries[file.getChar(nameAndType + 1)];
        return new String(file.array(), name + 3, file.getChar(name + 1), StandardCharsets.UTF_8);
    }

    /** A copy with two more entries: the name, and the class of that name. */
    private byte[] withClass(String name) {
        byte[] text = name.getBytes(StandardCharsets.US_ASCII);
        ByteBuffer copy = ByteBuffer.allocate(file.capacity() + 6 + text.length);
        copy.put(file.array(), 0, end).putChar(COUNT_AT, (char) (entries.length + 2));
        copy.put((byte) UTF8).putChar((char) text.length).put(text);
        copy.put((byte) CLASS).putChar((char) entries.length);
        copy.put(file.array(), end, file.capacity() - end);
        return copy.array();
    }
}
