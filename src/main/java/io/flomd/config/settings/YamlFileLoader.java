package io.flomd.config.settings;

import io.flomd.text.EscapedText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin.Location;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * Reads application.yml, and preserves the original text of passwords and of the values under {@code flom}. YAML's
 * implicit typing would otherwise turn {@code 60.000} into 60 and {@code +10:00} into 600, and could alter a token that
 * consists of digits.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class YamlFileLoader extends YamlPropertySourceLoader {
    /** Matches base-60 and octal numbers: YAML reads {@code 1:30} as 90, and {@code 020560} as 8560. */
    private static final Pattern NON_DECIMAL_NUMBER = Pattern.compile(".*:.*|[-+]?0[0-9_]+");

    /** Matches the property names that Spring makes up if a document is a plain string or a list instead of a map. */
    private static final Pattern NO_KEY = Pattern.compile("document(\\[.*)?");

    private static final int NO_BREAK_SPACE = 0xA0;
    private static final int SEARCH_RADIUS = 100;

    @Override
    public List<PropertySource<?>> load(String name, Resource saved) throws IOException {
        return load(name, saved, null);
    }

    @Override
    public List<PropertySource<?>> load(String name, Resource saved, @Nullable Charset encoding) throws IOException {
        SettingsFile file = SettingsFile.read(saved, encoding, false);
        try {
            List<PropertySource<?>> documents = super.load(name, file);
            Map<Location, String> texts = texts(file);
            return documents.stream()
                    .<PropertySource<?>>map(
                            document -> asWritten(file, (OriginTrackedMapPropertySource) document, texts))
                    .toList();
        } catch (MarkedYAMLException e) {
            throw new StartException(mistake(file, e), e);
        } catch (ReaderException e) {
            // The usual cause of such a character is a file in UTF-16 without a byte order mark.
            throw new StartException(
                    EscapedText.of(file.getDescription() + " has the character " + Character.toString(e.getCodePoint())
                            + " at position " + (e.getPosition() + 1)
                            + ", which YAML does not allow: save the file as UTF-8 without it"),
                    e);
        }
    }

    private static String mistake(SettingsFile file, MarkedYAMLException e) {
        Mark mark = e.getProblemMark();
        // Text copied from a web page often contains no-break spaces, which look like normal spaces. Search around the
        // error's position, because YAML may report the error in the following line.
        boolean hasNoBreakSpace = Arrays.stream(mark.getBuffer())
                .skip(Math.max(0, mark.getPointer() - SEARCH_RADIUS))
                .limit(2 * SEARCH_RADIUS)
                .anyMatch(character -> character == NO_BREAK_SPACE);
        return EscapedText.of(file.getDescription() + " line " + (mark.getLine() + 1) + ", column "
                + (mark.getColumn() + 1) + " is not valid YAML: " + e.getProblem()
                + (hasNoBreakSpace ? "; replace the no-break space with an ordinary space" : ""));
    }

    private static Map<Location, String> texts(SettingsFile file) {
        Map<Location, String> texts = new HashMap<>();
        for (Event event : new Yaml().parse(new StringReader(file.text()))) {
            if (event instanceof ScalarEvent scalar) {
                Mark start = scalar.getStartMark();
                texts.put(new Location(start.getLine(), start.getColumn()), scalar.getValue());
            }
        }
        return texts;
    }

    /**
     * Restores the original text of a document's values. This method also rejects a document in which YAML finds no
     * keys, such as the text {@code key=value} or {@code key:value}. Spring would silently ignore such a document.
     */
    private static OriginTrackedMapPropertySource asWritten(
            SettingsFile file, OriginTrackedMapPropertySource document, Map<Location, String> texts) {
        Map<String, Object> values = new LinkedHashMap<>(document.getSource());
        if (!values.isEmpty()
                && values.keySet().stream().allMatch(key -> NO_KEY.matcher(key).matches())) {
            throw new StartException(EscapedText.of(file.getDescription()
                    + " has text without keys: write each setting as key: value, with a space after the colon"));
        }
        values.replaceAll((key, value) ->
                value instanceof OriginTrackedValue read && read.getOrigin() instanceof TextResourceOrigin origin
                        ? asWritten(key, read, texts.get(origin.getLocation()))
                        : value);
        return new OriginTrackedMapPropertySource(document.getName(), values, document.isImmutable());
    }

    /**
     * Returns the value as it was written in the file. If the setting is a number or a boolean and YAML has parsed it
     * correctly, returns the parsed value instead.
     */
    private static OriginTrackedValue asWritten(String key, OriginTrackedValue read, @Nullable String text) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
        boolean isOurs = FlomKey.ROOT.isAncestorOf(name) || Secrets.isSecret(key);
        Object value = read.getValue();
        if (!isOurs || text == null || value instanceof CharSequence) {
            return read;
        }
        boolean isWhole = value instanceof Integer || value instanceof Long;
        boolean isParsedCorrectly = value instanceof Boolean
                || (isWhole && !NON_DECIMAL_NUMBER.matcher(text).matches());
        FlomKey known = FlomKey.find(name);
        return isParsedCorrectly && known != null && !known.isText()
                ? read
                : OriginTrackedValue.of(text, read.getOrigin());
    }
}
