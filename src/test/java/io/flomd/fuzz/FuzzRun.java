package io.flomd.fuzz;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs Jazzer to search for inputs that break a harness. {@code FuzzRun SECONDS [NAME…]} runs all harnesses, or the
 * named ones, for the given time each. {@code FuzzRun SECONDS together} runs all of them in one process, which saves
 * startup time in short runs. {@code -Dfuzz.inputs=N} stops each process after N inputs.
 *
 * <p>Each harness has its own process and a folder {@code target/fuzz/NAME}. The folder contains the log, any findings,
 * and the corpus from which the next run continues. The run prints the number of inputs for each harness, and fails if
 * there is a finding or no input was tried.
 */
public final class FuzzRun {
    private static final List<String> HARNESSES = List.of(
            "io.flomd.wire.MessageReaderFuzzTest",
            "io.flomd.wire.FastRequestParserFuzzTest",
            "io.flomd.server.ConversationFuzzTest",
            "io.flomd.flomconf.FlomConfFuzzTest",
            "io.flomd.discovery.DatagramFuzzTest",
            "io.flomd.table.CommandCodecFuzzTest",
            "io.flomd.table.CommandLogFuzzTest",
            "io.flomd.table.SnapshotFuzzTest",
            "io.flomd.cluster.EntryFuzzTest",
            "io.flomd.tls.PemFileFuzzTest",
            "io.flomd.json.JsonStreamFuzzTest",
            "io.flomd.cli.options.CommandLineFuzzTest");
    private static final String TOGETHER = "together";
    /**
     * Jazzer's instrumentation. Branch coverage is enough if the seeds contain all keywords. Tracing comparisons
     * ({@code cov:cmp}) also discovers keywords, but is ten times slower.
     */
    private static final String TRACE = System.getProperty("fuzz.trace", "cov");

    private static final Pattern EXECUTIONS = Pattern.compile("stat::number_of_executed_units: +(\\d+)");
    /**
     * An input that takes longer than this counts as a finding. The default allows for busy machines; a run at low
     * priority needs more.
     */
    private static final int SECONDS_PER_INPUT = Integer.getInteger("fuzz.timeout", 25);

    private static final int LINES_OF_A_FINDING = 80;

    private final int seconds;
    private long executions;
    private int findings;

    private FuzzRun(int seconds) {
        this.seconds = seconds;
    }

    public static void main(String[] args) throws Exception {
        FuzzRun run = new FuzzRun(Integer.parseInt(args[0]));
        List<String> names = List.of(args).subList(1, args.length);
        if (names.equals(List.of(TOGETHER))) {
            run.harness(TOGETHER, String.join(",", HARNESSES));
        } else {
            for (String className : HARNESSES) {
                String name = className.substring(className.lastIndexOf('.') + 1);
                if (names.isEmpty() || names.contains(name)) {
                    run.harness(name, className);
                }
            }
        }
        System.out.printf("%,d inputs, %d findings%n", run.executions, run.findings);
        System.exit(run.findings > 0 || run.executions == 0 ? 1 : 0);
    }

    private void harness(String name, String classNames) throws Exception {
        Path folder = Path.of("target", "fuzz", name).toAbsolutePath();
        Path corpus = Files.createDirectories(folder.resolve("corpus"));
        List<byte[]> seeds = JazzerTarget.corpus(classNames);
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(corpus.resolve("seed" + i), seeds.get(i));
        }
        Path log = folder.resolve("log");
        int status = process(classNames, folder, corpus)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        long tried = tried(log);
        executions += tried;
        boolean holds = status == 0 && tried > 0;
        findings += holds ? 0 : 1;
        System.out.printf("%-22s %,14d inputs%s%n", name, tried, holds ? "" : ", NOT HELD: " + log + " ends with");
        if (!holds) {
            printEnd(log);
        }
    }

    private ProcessBuilder process(String classNames, Path folder, Path corpus) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx700m",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "-D" + JazzerTarget.HARNESS + "=" + classNames,
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + JazzerTarget.class.getName(),
                "--trace=" + TRACE,
                "--instrumentation_includes=io.flomd.**",
                "--custom_hook_includes=io.flomd.**",
                "--reproducer_path=" + folder,
                "-artifact_prefix=" + folder + "/",
                "-timeout=" + SECONDS_PER_INPUT,
                "-rss_limit_mb=0",
                "-print_final_stats=1",
                // Prefer fast inputs to slow ones that cover the same branches.
                "-entropic_scale_per_exec_time=1",
                "-reload=0",
                "-runs=" + Long.getLong("fuzz.inputs", -1),
                "-max_total_time=" + seconds));
        command.add(corpus.toString());
        return new ProcessBuilder(command);
    }

    /**
     * Prints the end of the log, which has the exception and the input in base64. In CI, this may be the only record of
     * a finding.
     */
    private static void printEnd(Path log) throws IOException {
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        lines.subList(Math.max(0, lines.size() - LINES_OF_A_FINDING), lines.size())
                .forEach(System.out::println);
    }

    private static long tried(Path log) throws IOException {
        long tried = 0;
        try (BufferedReader lines = Files.newBufferedReader(log, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher matcher = EXECUTIONS.matcher(line);
                tried = matcher.find() ? Long.parseLong(matcher.group(1)) : tried;
            }
        }
        return tried;
    }
}
