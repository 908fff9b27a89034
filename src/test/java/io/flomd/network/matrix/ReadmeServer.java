package io.flomd.network.matrix;

import io.flomd.chart.DefaultPod;
import io.flomd.network.Jvm;
import io.flomd.network.PackagedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A single server that is started as a command of the README starts it. Each start gets a new container, so the server
 * keeps only what it has stored in its volume or in its user's home directory.
 */
final class ReadmeServer {
    private static final Path CHECKOUT = PackagedService.JARS.resolve("..").normalize();
    private static final String JAVA_HOME = System.getProperty("java.home");
    private static final int USER = 10_001;

    private final Path folder;
    private final Map<String, Path> mounts = new LinkedHashMap<>(Map.of(JAVA_HOME, Path.of(JAVA_HOME)));
    private final Map<String, String> variables = new LinkedHashMap<>(Map.of("JAVA_HOME", JAVA_HOME));
    private final List<String> dockerfile;

    private ReadmeServer(Path folder) throws IOException {
        this.folder = folder;
        dockerfile = Files.readAllLines(CHECKOUT.resolve("Dockerfile"));
    }

    /** Creates the server's files in an empty folder, and returns the command for each of its starts. */
    static List<String> command(Launch launch, Path folder) throws IOException {
        ReadmeServer server = new ReadmeServer(folder);
        return switch (launch) {
            case JAR -> server.jar();
            case IMAGE -> server.container();
            case CHART -> server.pod();
            case CONFIGURED -> throw new IllegalArgumentException("The README has no command for " + launch);
        };
    }

    private List<String> jar() throws IOException {
        String home = "/home/flomd";
        addUser(home);
        addVolume(home, Files.createDirectory(folder.resolve("home")));
        mounts.put("/checkout/target/flomd.jar", PackagedService.JARS.resolve("flomd.jar"));
        return run("/checkout", Jvm.program(), "-jar", "target/flomd.jar", "--flom.daemon.unicast-address=0.0.0.0");
    }

    private List<String> container() throws IOException {
        addImage();
        for (String volume : instructions("VOLUME")) {
            addVolume(volume, Files.createTempDirectory(folder, "volume"));
        }
        return runEntryPoint();
    }

    private List<String> pod() throws IOException {
        addImage();
        DefaultPod pod = DefaultPod.create(Files.createDirectory(folder.resolve("pod")));
        variables.putAll(pod.variables());
        for (Map.Entry<String, Path> volume : pod.mounts().entrySet()) {
            addVolume(volume.getKey(), volume.getValue());
        }
        return runEntryPoint();
    }

    /** Adds the files and variables of the image. The jar is a link, because its class archive depends on its path. */
    private void addImage() throws IOException {
        Path files = Files.createDirectories(folder.resolve("image/bin")).getParent();
        Files.copy(CHECKOUT.resolve("src/main/image/application.yml"), files.resolve("application.yml"));
        Files.createSymbolicLink(files.resolve("config"), Path.of("/config"));
        Files.createSymbolicLink(files.resolve("flomd.jar"), PackagedService.jar());
        Path installation = PackagedService.jar().getParent();
        mounts.put(installation.toString(), installation);
        mounts.put("/opt/flomd", files);
        mounts.put("/opt/flomd/bin", CHECKOUT.resolve("src/main/scripts"));
        addUser("/opt/flomd");
        for (String variable : instructions("ENV")) {
            String[] parts = variable.split("=", 2);
            variables.put(parts[0], parts[1]);
        }
    }

    private void addUser(String home) throws IOException {
        String entry = "flomd:x:%d:%d::%s:/bin/sh\n".formatted(USER, USER, home);
        mounts.put("/etc/passwd", Files.writeString(folder.resolve("passwd"), entry));
        variables.put("HOME", home);
    }

    private void addVolume(String target, Path directory) throws IOException {
        mounts.put(target, Files.setAttribute(directory, "unix:uid", USER));
    }

    /** Returns the words of all instructions of one kind in the Dockerfile's last stage. */
    private List<String> instructions(String kind) {
        List<String> words = new ArrayList<>();
        for (String line : dockerfile) {
            if (line.startsWith("FROM ")) {
                words.clear();
            } else if (line.startsWith(kind + " ")) {
                words.addAll(List.of(line.substring(kind.length())
                        .replaceAll("[\\[\\]\",]", " ")
                        .strip()
                        .split(" +")));
            }
        }
        return words;
    }

    private List<String> runEntryPoint() throws IOException {
        return run(instructions("WORKDIR").get(0), instructions("ENTRYPOINT").toArray(String[]::new));
    }

    private List<String> run(String workingDirectory, String... program) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of("src/test/scripts/container-run.sh").toAbsolutePath().toString(),
                Files.createDirectory(folder.resolve("root")).toString(),
                Integer.toString(USER),
                workingDirectory));
        mounts.forEach((target, source) -> command.add(target + "=" + source));
        command.add("--");
        variables.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of(program));
        return command;
    }
}
