package io.flomd.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * Checks that the chart's values schema covers every setting and its allowed values, so that Helm rejects a setting
 * that would keep a pod from starting. The schema accepts all of Spring's spellings, and both nested and dotted keys.
 * Run with {@code -Dgolden=write} to regenerate it.
 */
class SettingSchemaTest {
    private static final Path FILE = Path.of("helm", "flomd", "values.schema.json");
    private static final String BEGIN =
            "    \"settings\": {\"$comment\": \"Up to endOfSettings written by mvn test -Dtest=SettingSchemaTest -Dgolden=write\"},";
    private static final String END = "    \"endOfSettings\": true,";

    private static final Pattern WHOLE = Pattern.compile("(auto, or )?(-?\\d+) to (-?\\d+)");
    private static final Pattern TIME = Pattern.compile("\\d+[a-z]+ to \\d+[a-z]+");
    /**
     * Matches every name except {@code flom} and those starting with {@code flom.}. Helm's regular expressions have no
     * lookahead.
     */
    private static final String OTHERS = "(?i)^([^f]|f[^l]|fl[^o]|flo[^m]|flom[^.]|f$|fl$|flo$)";

    @Test
    void chartSchemaMatchesConfigurationPropertiesOfServer() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(FILE));
        assertThat(lines).containsSubsequence(BEGIN, END);
        List<String> settings = lines.subList(lines.indexOf(BEGIN) + 1, lines.indexOf(END));
        settings.clear();
        settings.addAll(definitions());
        GoldenFiles.check(FILE, String.join("\n", lines) + "\n");
    }

    /** The chart needs the names to recognize a setting that is not below {@code flom}. */
    @Test
    void chartListsEverySettingOfServer() throws IOException {
        GoldenFiles.check(
                FILE.resolveSibling("files/settings.txt"),
                FlomKey.ALL.stream().map(key -> key.name() + "\n").collect(Collectors.joining()));
    }

    /** Returns one schema definition for each section, one for {@code flom}, and one for the top level. */
    private static List<String> definitions() {
        Map<String, List<FlomKey>> sections = FlomKey.ALL.stream()
                .filter(key -> !key.equals(FlomKey.CONFIG_FILE))
                .collect(Collectors.groupingBy(
                        key -> key.section().getLastElement(Form.ORIGINAL), LinkedHashMap::new, Collectors.toList()));
        List<String> lines = new ArrayList<>();
        Map<String, String> inFlom = new LinkedHashMap<>();
        inFlom.put(spellings(FlomKey.CONFIG_FILE.name(), 1), type(FlomKey.CONFIG_FILE));
        Map<String, String> onTop = new LinkedHashMap<>();
        onTop.put(OTHERS, "true");
        onTop.put("flom", reference("flom"));
        onTop.put("flom[.]" + spellings(FlomKey.CONFIG_FILE.name(), 1), type(FlomKey.CONFIG_FILE));
        sections.forEach((section, keys) -> {
            Map<String, String> types = new LinkedHashMap<>();
            keys.forEach(key -> types.put(spellings(key.name(), 2), type(key)));
            lines.addAll(definition("flom." + section, types));
            inFlom.put(section, reference("flom." + section));
            onTop.put("flom[.]" + section, reference("flom." + section));
            byKind(keys).forEach((kind, names) -> {
                inFlom.put(section + "[.](" + names + ")", reference(kind));
                onTop.put("flom[.]" + section + "[.](" + names + ")", reference(kind));
            });
        });
        lines.addAll(definition("flom", inFlom));
        lines.addAll(definition("settingsOfConfig", onTop));
        return lines;
    }

    /** Groups the name patterns of the settings by the type of their values. */
    private static Map<String, String> byKind(List<FlomKey> keys) {
        return keys.stream()
                .collect(Collectors.groupingBy(
                        SettingSchemaTest::kind,
                        TreeMap::new,
                        Collectors.mapping(key -> spellings(key.name(), 2), Collectors.joining("|"))));
    }

    private static List<String> definition(String name, Map<String, String> types) {
        List<String> lines = new ArrayList<>();
        lines.add("    \"%s\": {".formatted(name));
        lines.add("      \"type\": [\"object\", \"null\"],");
        lines.add("      \"additionalProperties\": false,");
        lines.add("      \"patternProperties\": {");
        Function<String, String> whole = names -> names.equals(OTHERS) ? names : "(?i)^" + names + "$";
        lines.add(types.entrySet().stream()
                .map(type -> "        \"%s\": %s".formatted(whole.apply(type.getKey()), type.getValue()))
                .collect(Collectors.joining(",\n")));
        lines.add("      }");
        lines.add("    },");
        return lines;
    }

    /** Returns a regular expression for the name, starting at element {@code from}. It matches a-b, a_b and aB. */
    private static String spellings(ConfigurationPropertyName name, int from) {
        List<String> elements = new ArrayList<>();
        for (int i = from; i < name.getNumberOfElements(); i++) {
            elements.add(name.getElement(i, Form.ORIGINAL).replace("-", "[-_]?"));
        }
        return String.join("[.]", elements);
    }

    private static String type(FlomKey key) {
        Matcher range = WHOLE.matcher(key.allowed());
        if (range.matches() && key.name().toString().equals("flom.cluster.max-level")) {
            // The chart's templates refuse a table level that is too low, because only they can name the upgrade steps.
            return "{\"allOf\": [%s], \"maximum\": %s}".formatted(reference(kind(key)), range.group(3));
        }
        return range.matches()
                ? "{\"allOf\": [%s], \"minimum\": %s, \"maximum\": %s}"
                        .formatted(reference(kind(key)), range.group(2), range.group(3))
                : reference(kind(key));
    }

    /** Returns the name of the schema definition for this setting's type. */
    private static String kind(FlomKey key) {
        Matcher range = WHOLE.matcher(key.allowed());
        if (key.isList()) {
            return "textsSetting";
        } else if (key.isText()) {
            return "textSetting";
        } else if (range.matches()) {
            return range.group(1) == null ? "wholeSetting" : "autoSetting";
        } else if (TIME.matcher(key.allowed()).matches()) {
            return "timeSetting";
        }
        assertThat(key.allowed()).as(key.toString()).isEqualTo("true or false");
        return "yesSetting";
    }

    private static String reference(String definition) {
        return "{\"$ref\": \"#/definitions/%s\"}".formatted(definition);
    }
}
