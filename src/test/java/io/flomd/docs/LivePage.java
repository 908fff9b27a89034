package io.flomd.docs;

import io.flomd.docs.DocPage.Block;
import io.flomd.docs.Marker.Kind;
import io.flomd.network.PackagedService;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs pages, each in a shell and a folder of its own, beside a service of its own. */
final class LivePage {
    private static final Path PROJECT = Path.of("").toAbsolutePath();
    private static final List<String> LINKS = List.of("target", "src");
    private static final List<String> SERVED = List.of("28015", "8080", "2379", "2380", "6379");
    /** Where install.md writes the file in which commands find their server. */
    private static final String HOST_SETUP = "install.md#hosts-that-lock";

    private final Path bin;

    /**
     * Prepares what is on the path of the shells: the command with its archive, as the install page has it.
     *
     * @param bin a new folder for it
     */
    LivePage(Path bin) throws IOException {
        this.bin = bin;
        for (String script : List.of("flom", "flom-archive")) {
            Files.copy(
                    PROJECT.resolve("src/main/scripts/" + script),
                    bin.resolve(script),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.copy(PROJECT.resolve("target/flom.jar"), bin.resolve("flom.jar"));
        try (DocShell shell = new DocShell(bin, environment(bin, freePorts()), Map.of())) {
            shell.run("flom-archive");
        }
    }

    /**
     * The names of the pages with something to run that needs none of the programs, if {@code portable}; else, that
     * needs some.
     */
    static List<String> pages(boolean portable) {
        return DocPage.all(PROJECT).stream()
                .filter(page -> isRun(page, portable))
                .map(page -> DocRules.name(PROJECT, page))
                .toList();
    }

    /** Like the method above, but only the page that the system property {@code page} names, if it is set. */
    static List<String> chosenPages(boolean portable) {
        String only = System.getProperty("page", "");
        return pages(portable).stream().filter(page -> page.endsWith(only)).toList();
    }

    private static boolean isRun(DocPage page, boolean portable) {
        return page.blocks().stream()
                .map(Block::marker)
                .anyMatch(marker ->
                        marker != null && marker.isRun() && marker.programs().isEmpty() == portable);
    }

    /** The programs that the blocks of the page need. */
    static String[] programs(DocPage page) {
        return page.blocks().stream()
                .map(Block::marker)
                .flatMap(marker -> marker == null ? Stream.of() : marker.programs().stream())
                .distinct()
                .toArray(String[]::new);
    }

    /**
     * Runs the blocks of the page in order.
     *
     * @param folder empty, for everything that is written
     * @param withPrograms whether blocks that need more than a shell and a JDK are run too
     */
    void run(DocPage page, Path folder, boolean withPrograms) throws IOException {
        List<Block> blocks = withPrograms ? page.blocks() : withoutPrograms(page);
        Map<String, String> ports = freePorts();
        prepare(folder, ports);
        try (DocShell shell = new DocShell(folder, environment(folder, ports), standIns(folder, ports))) {
            if (page.links().stream().anyMatch(link -> link.target().equals(HOST_SETUP))) {
                shell.run(hostSetup());
            }
            if (!startsAService(blocks)) {
                // It starts with little more than half of the processor's time. Other pages start the jar itself.
                shell.run(background(
                        "java " + String.join(" ", PackagedService.options()) + " -jar " + PackagedService.jar(),
                        " is up after "));
            }
            if (withPrograms && List.of(programs(page)).contains("etcd")) {
                shell.run(background(
                        "etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379"
                                + " --listen-peer-urls http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380"
                                + " --initial-cluster default=http://127.0.0.1:2380",
                        "ready to serve client requests"));
            }
            if (withPrograms && List.of(programs(page)).contains("redis-server")) {
                shell.run(background("redis-server --port 6379 --save ''", "Ready to accept connections"));
            }
            for (Block block : blocks) {
                shell.run(block);
            }
        } finally {
            for (String link : LINKS) {
                Files.delete(folder.resolve(link));
            }
        }
    }

    /** The blocks of the page that need nothing but a shell and a JDK. */
    static List<Block> withoutPrograms(DocPage page) {
        List<Block> blocks = new ArrayList<>();
        boolean isLeftOut = false;
        for (Block block : page.blocks()) {
            boolean isOutput = block.marker().kind() == Kind.OUTPUT;
            isLeftOut = isOutput ? isLeftOut : !block.marker().programs().isEmpty();
            if (!isLeftOut) {
                blocks.add(block);
            }
        }
        return blocks;
    }

    /** What the folder of a page has: the project's folders, the settings of flom, and a job that people would have. */
    private void prepare(Path folder, Map<String, String> ports) throws IOException {
        for (String link : LINKS) {
            Files.createSymbolicLink(folder.resolve(link), PROJECT.resolve(link));
        }
        Path tools = Files.createDirectory(folder.resolve("bin"));
        // It is this build that runs the pages, and it has made the jars.
        executable(tools.resolve("mvn"), "");
        executable(tools.resolve("redis-cli"), "exec /usr/bin/redis-cli -p " + ports.get("6379") + " \"$@\"\n");
        // Services of a page live for seconds: the second compiler would take most of the processor and be done too
        // late.
        executable(
                tools.resolve("java"),
                "exec '" + System.getProperty("java.home") + "/bin/java' -XX:TieredStopAtLevel=1 \"$@\"\n");
        for (Path job : List.of(folder.resolve("job"), folder.resolve("deploy"), tools.resolve("nightly"))) {
            executable(job, "echo " + DocShell.JOB_OUTPUT + " \"$@\"\n");
        }
        executable(tools.resolve("flom"), "exec '" + bin.resolve("flom") + "' \"$@\"\n");
        Files.writeString(
                folder.resolve(".flom"),
                "[Daemon]\nUnicastPort=%1$s\nMulticastPort=%1$s\n".formatted(ports.get("28015")));
    }

    /** What is elsewhere than the pages say. */
    private static Map<String, String> standIns(Path folder, Map<String, String> ports) {
        Map<String, String> standIns = new LinkedHashMap<>(ports);
        standIns.put("/usr/local/bin", folder.resolve("bin").toString());
        standIns.put("/etc/flom.conf", folder.resolve(".flom").toString());
        standIns.put("flomd.example.com", "127.0.0.1");
        standIns.put("flomd.locks", "127.0.0.1");
        return standIns;
    }

    /** The commands of install.md that write the file with which other pages find the service. */
    private static String hostSetup() {
        return DocPage.of(PROJECT.resolve("src/docs/install.md")).blocks().stream()
                .map(Block::text)
                .filter(text -> text.contains(">/etc/flom.conf"))
                // The service of a test has no usual port, for queries of clients either.
                .map(text -> text.replace("UnicastPort=28015", "UnicastPort=28015\nMulticastPort=28015"))
                .findFirst()
                .orElseThrow();
    }

    private static void executable(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text);
        if (!file.toFile().setExecutable(true)) {
            throw new IOException(file + " cannot be made executable");
        }
    }

    private Map<String, String> environment(Path folder, Map<String, String> ports) {
        String java = Path.of(System.getProperty("java.home")).toString();
        return Map.of(
                "HOME",
                folder.toString(),
                "JAVA_HOME",
                java,
                "PATH",
                folder.resolve("bin") + ":" + bin + ":" + java + "/bin:" + System.getenv("PATH") + ":/usr/sbin:/sbin",
                "FLOM_SHOW_URL",
                "http://127.0.0.1:" + ports.get("8080"),
                "FLOM_DAEMON_UNICASTPORT",
                ports.get("28015"),
                "FLOM_DAEMON_MULTICASTPORT",
                ports.get("28015"),
                "SERVER_PORT",
                ports.get("8080"),
                "ETCDCTL_API",
                "3",
                "ETCDCTL_ENDPOINTS",
                "http://127.0.0.1:" + ports.get("2379"));
    }

    private static boolean startsAService(List<Block> blocks) {
        return blocks.stream()
                .anyMatch(block ->
                        block.marker().kind() == Kind.BACKGROUND && block.text().contains("flomd.jar"));
    }

    private static Block background(String command, String until) {
        return new Block(0, "", "run in the background until " + until.strip(), List.of(command));
    }

    private static Map<String, String> freePorts() {
        Map<String, String> ports = new LinkedHashMap<>();
        for (int port : FreePorts.some(SERVED.size())) {
            ports.put(SERVED.get(ports.size()), Integer.toString(port));
        }
        return ports;
    }
}
