package io.murmuration.benchmarks.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Reads the resident memory of processes from Linux. It excludes the page cache, except for mapped files. */
public final class ResidentMemory {
    public static final String NOW = "VmRSS:";
    public static final String PEAK = "VmHWM:";

    private ResidentMemory() {}

    public static String of(List<ProcessHandle> processes) {
        return mebibytes(processes, NOW) + " MiB, at peak " + mebibytes(processes, PEAK);
    }

    private static String mebibytes(List<ProcessHandle> processes, String field) {
        return processes.stream().map(process -> mebibytes(process, field)).collect(Collectors.joining(" / "));
    }

    private static String mebibytes(ProcessHandle process, String field) {
        long bytes = bytes(process, field);
        return bytes == 0 ? "unknown" : String.valueOf(bytes >> 20);
    }

    /** Returns 0 if the process has ended, or the system is not Linux. */
    public static long bytes(ProcessHandle process, String field) {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1_024)
                    .sum();
        } catch (IOException notLinux) {
            return 0;
        }
    }
}
