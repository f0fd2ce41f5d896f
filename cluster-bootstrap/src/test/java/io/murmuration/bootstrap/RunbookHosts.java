package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import io.murmuration.tool.MurmurationCommand;
import io.murmuration.tool.OfflineCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The machines of the operations guide. Each has a loopback address and a directory of its own, and runs its unit as a
 * child JVM. Commands are run as written, except for their addresses and paths.
 */
final class RunbookHosts {
    private static final Pattern URL_HOST = Pattern.compile("(\\w+):7626");
    private static final Pattern PATH = Pattern.compile("/.+|[\\w-]+\\.(crt|key|backup|before-recovery)");
    private static final String UNIT = "bank";
    private static final String SERVICE = "bank.example.com";
    private static final OfflineCli DONE = new OfflineCli(0, "", "");

    private final JvmCluster cluster;
    private final Dnsmasq dns;
    private final TestAuthority authority = new TestAuthority("bank");
    private final List<Integer> ports = FreePorts.take(2);
    private final Map<String, Host> servers = new TreeMap<>();
    private final Host admin;
    private List<String> unitOptions = List.of();
    private int addresses;
    private int processes;

    private final class Host {
        final String name;
        final String address = "127.0.0." + ++addresses;
        final Path root = cluster.folder(address);
        final List<String> environment = new ArrayList<>();

        @Nullable
        JvmNode unit;

        Host(String name) throws IOException {
            this.name = name;
            Files.createDirectories(root.resolve("var/lib"));
            authority.issue(root, name);
            TestAuthority.trust(root.resolve("ca.crt"), authority);
        }

        String substitute(String word) {
            String text = word.replace("{node}", name).replace("{address}", address);
            return PATH.matcher(text).matches()
                    ? Path.of(root.toString(), text).toString()
                    : URL_HOST.matcher(text).replaceAll(url -> servers.get(url.group(1)).address + ":" + ports.get(0));
        }

        List<String> substitute(List<String> words) {
            return words.stream().map(this::substitute).toList();
        }

        JvmNode process(Class<?> main, List<String> arguments, List<String> variables) {
            return cluster.node(name + "-" + ++processes, main, arguments.toArray(String[]::new))
                    .launchedBy(
                            Stream.concat(Stream.of("env"), variables.stream()).toArray(String[]::new));
        }

        JvmNode start(String... more) {
            List<String> options = new ArrayList<>(substitute(unitOptions));
            options.addAll(dns.options());
            options.add("-Dpekko.management.http.port=" + ports.get(0));
            options.add("-Dpekko.remote.artery.canonical.port=" + ports.get(1));
            options.addAll(List.of(more));
            unit = process(Tickets.class, options, environment).begin();
            return unit;
        }

        void stop() {
            if (unit != null) {
                unit.terminate();
                TallyNodes.awaitTerminated(unit);
            }
            unit = null;
        }
    }

    RunbookHosts(JvmCluster cluster, Dnsmasq dns) throws IOException {
        this.cluster = cluster;
        this.dns = dns;
        this.admin = new Host("admin");
    }

    /** Gives each name a new, empty machine at a new address, and updates DNS. */
    void provision(String... names) throws IOException {
        for (String name : names) {
            servers.put(name, new Host(name));
        }
        dns.serve(servers.values().stream()
                .map(host -> "--host-record=" + SERVICE + "," + host.address)
                .toList());
    }

    /** Kills these nodes, and deletes their data directories. */
    void destroyDisks(String... names) throws IOException {
        for (String name : names) {
            servers.get(name).unit.kill();
            servers.get(name).unit = null;
        }
        for (String name : names) {
            try (Stream<Path> files = Files.walk(Path.of(servers.get(name).substitute("/var/lib/bank")))) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Starts crashed nodes again, as their process manager would. */
    void restart(String... names) {
        Stream.of(names).forEach(name -> servers.get(name).start());
    }

    List<Long> processIds() {
        return servers.values().stream().map(host -> host.unit.handle().pid()).toList();
    }

    /** Starts a client with the unit's options, on a machine that DNS does not list. */
    JvmNode startClient() throws IOException {
        return new Host("client").start("-Dmurmuration.bootstrap.storage=off");
    }

    /** Runs a command on the operator's machine, with these {@code NAME=value} variables. */
    OfflineCli run(List<String> command, List<String> variables) throws IOException {
        List<String> arguments = command.subList(1, command.size());
        switch (command.get(0)) {
            case "java" -> {
                assertThat(arguments).startsWith("-jar", "bank.jar");
                unitOptions = arguments.subList(2, arguments.size());
            }
            case "scp" ->
                Files.copy(
                        admin.root.resolve(arguments.get(0)),
                        servers.get(arguments.get(1).replaceFirst(":$", ""))
                                .root
                                .resolve(arguments.get(0)));
            case "ssh" -> {
                return ssh(servers.get(arguments.get(0)), arguments.subList(1, arguments.size()));
            }
            case "murmuration" -> {
                return arguments.get(0).equals("backup")
                        ? inSmallHeap(admin, arguments, variables)
                        : inThisJvm(arguments, variables);
            }
            default -> throw new AssertionError("Unknown command: " + command);
        }
        return DONE;
    }

    private OfflineCli ssh(Host host, List<String> command) throws IOException {
        List<String> arguments = command.subList(1, command.size());
        switch (command.get(0)) {
            case "murmuration" -> {
                return inSmallHeap(host, arguments, List.of());
            }
            case "systemctl" -> systemctl(host, arguments.get(0), arguments.get(1));
            case "cp" ->
                assertThat(new ProcessBuilder(host.substitute(command))
                                .start()
                                .onExit()
                                .join()
                                .exitValue())
                        .isZero();
            default -> throw new AssertionError("Unknown command: " + command);
        }
        return DONE;
    }

    /** As with a unit of the default type, a start does not wait for the node. */
    private static void systemctl(Host host, String action, String argument) {
        switch (action.endsWith("-environment") ? action : action + " " + argument) {
            case "set-environment" -> host.environment.add(argument);
            case "unset-environment" -> host.environment.removeIf(variable -> variable.startsWith(argument + "="));
            case "start " + UNIT -> host.start();
            case "stop " + UNIT -> host.stop();
            case "restart " + UNIT -> {
                host.stop();
                host.start();
            }
            default -> throw new AssertionError("Unknown command: systemctl " + action + " " + argument);
        }
    }

    private OfflineCli inSmallHeap(Host host, List<String> arguments, List<String> variables) {
        List<String> environment = variables.stream()
                .map(variable -> variable.split("=", 2))
                .map(pair -> pair[0] + "=" + host.substitute(pair[1]))
                .toList();
        JvmNode process = host.process(MurmurationCommand.class, host.substitute(arguments), environment)
                .options("-Xmx64m")
                .begin();
        return new OfflineCli(process.awaitExit(TallyNodes.LONG), process.printed(), process.error());
    }

    /** Saves a JVM start. This JVM's environment is fixed, so each variable becomes the option of the same name. */
    private OfflineCli inThisJvm(List<String> arguments, List<String> variables) {
        List<String> all = new ArrayList<>(arguments);
        for (String variable : variables) {
            String[] pair = variable.split("=", 2);
            String option =
                    pair[0].replace("MURMURATION_", "--").replace('_', '-').toLowerCase(Locale.ROOT);
            if (!all.contains(option)) {
                all.addAll(List.of(option, pair[1]));
            }
        }
        CompletableFuture<OfflineCli> result = CompletableFuture.supplyAsync(
                () -> OfflineCli.run(admin.substitute(all).toArray()), task -> new Thread(task, "cli").start());
        await().atMost(TallyNodes.LONG)
                .failFast(
                        "a node has exited",
                        () -> servers.values().stream().anyMatch(host -> host.unit != null && !host.unit.isRunning()))
                .until(result::isDone);
        return result.join();
    }
}
