package io.murmuration.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Reads the resident memory of processes from Linux. It excludes the page cache, except for mapped files. */
final class ResidentMemory {
    private ResidentMemory() {}

    static String of(List<ProcessHandle> processes) {
        return mebibytes(processes, "VmRSS:") + " MiB, at peak " + mebibytes(processes, "VmHWM:");
    }

    private static String mebibytes(List<ProcessHandle> processes, String field) {
        return processes.stream().map(process -> mebibytes(process, field)).collect(Collectors.joining(" / "));
    }

    private static String mebibytes(ProcessHandle process, String field) {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith(field))
                    .map(line -> String.valueOf(Long.parseLong(line.replaceAll("\\D", "")) / 1_024))
                    .findFirst()
                    .orElse("unknown");
        } catch (IOException notLinux) {
            return "unknown";
        }
    }
}
