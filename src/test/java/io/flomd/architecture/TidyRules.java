package io.flomd.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Rules for the source text that the compiler cannot check. */
public final class TidyRules {
    // The forbidden patterns, each with the reason. The source code builds them from fragments, so that this file does
    // not break its own rules.
    private static final Map<Pattern, String> FORBIDDEN = forbidden();
    private static final Pattern SLEEP =
            Pattern.compile("Thread\\s*\\.\\s*" + "sleep|TimeUnit\\.\\w+\\s*\\.\\s*" + "sleep");

    /**
     * The paths in which code may sleep. The flom command and the training run poll for servers, and sample jobs sleep
     * to simulate work. All other code must wait for a condition instead.
     */
    private static final List<String> MAY_SLEEP = List.of(
            "src/main/java/io/flomd/cli/", "src/main/java/io/flomd/TrainingRun.java", "src/clients/tests/programs/");

    private static final String TAG_SYSTEM = "@Tag" + "(\"system\")";

    private TidyRules() {}

    /** Returns one line for each violation in the project's Java source, starting with the file name. */
    public static List<String> findings(Path project) {
        List<String> findings = new ArrayList<>();
        for (Path file : javaFiles(project.resolve("src"))) {
            findings.addAll(findingsIn(name(project, file), read(file)));
        }
        findings.addAll(packageFindings(project));
        return findings;
    }

    /** Returns the violations in one file, whose name is relative to the project directory. */
    private static List<String> findingsIn(String name, String source) {
        List<String> findings = new ArrayList<>();
        FORBIDDEN.forEach((pattern, reason) -> pattern.matcher(source)
                .results()
                .forEach(match -> findings.add(name + ": " + match.group() + " - " + reason)));
        if (source.contains(TAG_SYSTEM) && !name.endsWith("IT.java")) {
            findings.add(name + ": has a system test - it is run only in a class whose name ends in IT");
        }
        if (MAY_SLEEP.stream().noneMatch(name::startsWith)
                && SLEEP.matcher(source).find()) {
            findings.add(name + ": sleeps - wait for a condition instead, with a limit");
        }
        return findings;
    }

    /** Reports the main packages that lack a package-info.java with {@code @NullMarked}. */
    private static List<String> packageFindings(Path project) {
        TreeSet<Path> packages = new TreeSet<>();
        javaFiles(project.resolve("src/main/java")).forEach(file -> packages.add(file.getParent()));
        List<String> findings = new ArrayList<>();
        for (Path directory : packages) {
            Path info = directory.resolve("package-info.java");
            if (!Files.exists(info)) {
                findings.add(name(project, directory) + ": no package-info.java");
            } else if (!read(info).contains("@NullMarked")) {
                findings.add(name(project, info) + ": not @NullMarked");
            }
        }
        return findings;
    }

    private static Map<Pattern, String> forbidden() {
        Map<Pattern, String> forbidden = new LinkedHashMap<>();
        forbidden.put(Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b"), "finish it or leave it out");
        forbidden.put(Pattern.compile("@Dis" + "abled\\w*"), "a test that does not run tests nothing");
        forbidden.put(
                Pattern.compile("\\.to(Lower|Upper)Case\\(\\s*\\)|::to(Lower|Upper)Case\\b"),
                "say in which locale, or a Turkish machine will do otherwise");
        return forbidden;
    }

    private static List<Path> javaFiles(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String name(Path project, Path file) {
        return project.relativize(file).toString().replace('\\', '/');
    }
}
