package io.flomd.docs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Extracts the commands from a crontab, systemd unit, Kubernetes manifest or CI pipeline. Each becomes a shell command
 * with the arguments and environment that the real scheduler would provide.
 */
public final class JobFile {
    private static final Pattern CRONTAB_JOB = Pattern.compile("(?:[\\d*/,-]+\\s+){5}(?<command>\\S.*)");
    private static final Pattern CRONTAB_VARIABLE = Pattern.compile("(?<name>\\w+)\\s*=\\s*(?<value>.*)");
    private static final Pattern UNIT_WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");
    private static final String UNIT_START = "ExecStart=";
    private static final String UNIT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private JobFile() {}

    /** Returns the commands in file order, or an empty list if the file defines no job. */
    public static List<String> commands(String text) {
        if (text.lines().anyMatch(line -> line.startsWith(UNIT_START))) {
            return ofUnit(text);
        }
        return text.lines().anyMatch(line -> CRONTAB_JOB.matcher(line).matches()) ? ofCrontab(text) : ofYaml(text);
    }

    private static List<String> ofCrontab(String text) {
        Map<String, String> variables = new LinkedHashMap<>(Map.of("PATH", "/usr/bin:/bin"));
        List<String> commands = new ArrayList<>();
        for (String line : text.lines().toList()) {
            Matcher job = CRONTAB_JOB.matcher(line);
            Matcher variable = CRONTAB_VARIABLE.matcher(line);
            if (job.matches()) {
                // Cut the command at the first unescaped percent sign, because cron passes the text after it to the
                // command as standard input.
                String command = job.group("command").split("(?<!\\\\)%", 2)[0].replace("\\%", "%");
                commands.add(started(variables, List.of("/bin/sh", "-c", command)));
            } else if (variable.matches()) {
                variables.put(variable.group("name"), variable.group("value"));
            }
        }
        return commands;
    }

    private static List<String> ofUnit(String text) {
        return text.lines()
                .filter(line -> line.startsWith(UNIT_START))
                .map(line -> UNIT_WORD
                        .matcher(line.substring(UNIT_START.length()))
                        .results()
                        .map(word -> word.group().replaceAll("^(['\"])(.*)\\1$", "$2"))
                        .map(word -> word.replace("%%", "%").replace("$$", "$"))
                        .toList())
                .map(words -> started(Map.of("PATH", UNIT_PATH), words))
                .toList();
    }

    private static List<String> ofYaml(String text) {
        List<String> commands = new ArrayList<>();
        addCommands(new Yaml(new SafeConstructor(new LoaderOptions())).load(text), commands);
        return commands;
    }

    /**
     * Collects the values of the YAML keys {@code command} (Kubernetes), {@code script} (GitLab) and {@code run}
     * (GitHub Actions).
     */
    private static void addCommands(Object node, List<String> commands) {
        if (node instanceof List<?> list) {
            list.forEach(item -> addCommands(item, commands));
        } else if (node instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                if (key.equals("command") && value instanceof List<?> words) {
                    commands.add(words.stream()
                            .map(String::valueOf)
                            .map(word -> expand(word, map.get("env")))
                            .map(JobFile::quoted)
                            .collect(Collectors.joining(" ")));
                } else if (key.equals("script")) {
                    (value instanceof List<?> lines ? lines : List.of(value))
                            .forEach(line -> commands.add((String) line));
                } else if (key.equals("run")) {
                    commands.add("bash -e -c " + quoted((String) value));
                } else {
                    addCommands(value, commands);
                }
            });
        }
    }

    /** Returns a command line whose environment has only these variables, plus HOME and JAVA_HOME. */
    private static String started(Map<String, String> variables, List<String> words) {
        return "env -i \"HOME=$HOME\" \"JAVA_HOME=$JAVA_HOME\" "
                + variables.entrySet().stream()
                        .map(variable -> quoted(variable.getKey() + "=" + variable.getValue()))
                        .collect(Collectors.joining(" "))
                + " "
                + words.stream().map(JobFile::quoted).collect(Collectors.joining(" "));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** Replaces the references to a container's declared variables with a sample value, as Kubernetes would. */
    private static String expand(String word, Object variables) {
        String expanded = word;
        for (Object variable : variables instanceof List<?> list ? list : List.of()) {
            expanded = expanded.replace("$(" + ((Map<?, ?>) variable).get("name") + ")", "sample");
        }
        return expanded;
    }
}
