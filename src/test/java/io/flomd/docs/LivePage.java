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

/** Runs the commands of a page. Each page gets its own shell, directory and server. */
final class LivePage {
    private static final Path PROJECT = Path.of("").toAbsolutePath();
    private static final List<String> LINKS = List.of("target", "src");
    private static final List<String> SERVED = List.of("28015", "8080", "2379", "2380", "6379");
    /**
     * The section of install.md that writes /etc/flom.conf. If a page links to this section, the test creates that file
     * before it runs the page.
     */
    private static final String HOST_SETUP = "install.md#client-hosts";

    private final Path bin;

    /**
     * Installs the flom command and its class archive as install.md describes.
     *
     * @param bin an empty directory, which is added to the PATH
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
     * Returns the names of pages with runnable blocks.
     *
     * @param portable true for blocks that need only a shell and a JDK, false for blocks that need other programs
     */
    static List<String> pages(boolean portable) {
        return DocPage.all(PROJECT).stream()
                .filter(page -> isRun(page, portable))
                .map(page -> DocRules.name(PROJECT, page))
                .toList();
    }

    /** Like {@link #pages}, but restricted to the page in the system property {@code page}, if that is set. */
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

    /** Returns the external programs that the page's blocks need. */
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
     * @param folder an empty working directory
     * @param withPrograms whether blocks that need more than a shell and a JDK are run too
     */
    void run(DocPage page, Path folder, boolean withPrograms) throws IOException {
        List<Block> blocks = withPrograms ? page.blocks() : withoutPrograms(page);
        Map<String, String> ports = freePorts();
        prepare(folder, ports);
        // A server refuses to create its directory if an earlier test has left a restart note for the same port.
        Files.createDirectories(folder.resolve("state/flomd/single-" + ports.get("28015")));
        try (DocShell shell = new DocShell(folder, environment(folder, ports), standIns(folder, ports))) {
            if (page.links().stream().anyMatch(link -> link.target().equals(HOST_SETUP))) {
                shell.run(hostSetup());
            }
            if (!startsAService(blocks)) {
                // These JVM options almost halve the CPU time of the server's startup.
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

    /** Returns the page's blocks that need only a shell and a JDK. */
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

    /** Fills the working directory with links to the project, a configuration file for flom, and placeholder jobs. */
    private void prepare(Path folder, Map<String, String> ports) throws IOException {
        for (String link : LINKS) {
            Files.createSymbolicLink(folder.resolve(link), PROJECT.resolve(link));
        }
        Path tools = Files.createDirectory(folder.resolve("bin"));
        // Replace mvn with a script that does nothing, because the running build has already created the jars.
        executable(tools.resolve("mvn"), "");
        executable(tools.resolve("redis-cli"), "exec /usr/bin/redis-cli -p " + ports.get("6379") + " \"$@\"\n");
        // Turn off the C2 compiler. The pages' servers run for only seconds, so C2 would use most of the CPU without
        // any benefit.
        executable(
                tools.resolve("java"),
                "exec '" + System.getProperty("java.home") + "/bin/java' -XX:TieredStopAtLevel=1 \"$@\"\n");
        for (Path job : List.of(folder.resolve("job"), folder.resolve("deploy"), tools.resolve("nightly"))) {
            executable(job, "echo " + DocShell.JOB_OUTPUT + " \"$@\"\n");
        }
        // A crontab line inherits no variables, so it would use the default HTTP port.
        String showUrl = "export FLOM_SHOW_URL=\"${FLOM_SHOW_URL-http://127.0.0.1:" + ports.get("8080") + "}\"\n";
        executable(tools.resolve("flom"), showUrl + "exec '" + bin.resolve("flom") + "' \"$@\"\n");
        Files.writeString(
                folder.resolve(".flom"),
                "[Daemon]\nUnicastPort=%1$s\nMulticastPort=%1$s\n".formatted(ports.get("28015")));
    }

    /** Returns the test's replacements for the ports, paths and host names in the pages. */
    private static Map<String, String> standIns(Path folder, Map<String, String> ports) {
        Map<String, String> standIns = new LinkedHashMap<>(ports);
        standIns.put("/usr/local/bin", folder.resolve("bin").toString());
        standIns.put("/etc/flom.conf", folder.resolve(".flom").toString());
        standIns.put("flomd.example.com", "127.0.0.1");
        standIns.put("flomd.locks", "127.0.0.1");
        return standIns;
    }

    /** Returns the commands in install.md that write /etc/flom.conf. */
    private static String hostSetup() {
        return DocPage.of(PROJECT.resolve("src/docs/install.md")).blocks().stream()
                .map(Block::text)
                .filter(text -> text.contains(">/etc/flom.conf"))
                // Add the multicast port to the file, because the test server does not use the default port for
                // discovery either.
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
                "XDG_STATE_HOME",
                folder.resolve("state").toString(),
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
