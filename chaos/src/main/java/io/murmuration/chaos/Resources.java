package io.murmuration.chaos;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * What one process held at one moment.
 *
 * @param process the node's name and the number of its start, as in {@code n1.3}
 * @param atMillis the time since the run began
 * @param ageMillis the time since the process began to serve
 */
record Resources(String process, long atMillis, long ageMillis, long threads, long descriptors, long heapBytes) {
    /** The serial collector leaves dead objects in place, except in every fourth full collection. */
    private static final int COLLECTIONS = 4;

    /** Measures this JVM, in the form that {@link #parse} reads. */
    static String measure() {
        long heap = Long.MAX_VALUE;
        for (int i = 0; i < COLLECTIONS; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            heap = Math.min(
                    heap,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getOpenFileDescriptorCount()
                : 0;
        return ManagementFactory.getThreadMXBean().getThreadCount() + " " + descriptors + " " + heap;
    }

    static Resources parse(String process, long atMillis, long ageMillis, String measured) {
        String[] words = measured.split(" ", -1);
        return new Resources(
                process,
                atMillis,
                ageMillis,
                Long.parseLong(words[0]),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]));
    }
}
