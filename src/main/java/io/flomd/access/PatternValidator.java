package io.flomd.access;

import io.flomd.resource.ResourceName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects patterns that can never match, or that are probably typing mistakes. A rule with such a pattern would
 * silently protect nothing.
 */
final class PatternValidator {
    private static final String SEPARATED = "values separated by |; use ? to match a literal comma or semicolon";
    private static final String UNQUOTED = "a pattern without quotes";
    private static final String ANY_TEXT = "a FLoM resource name, or any text with a leading slash, such as /my-job";

    private static final List<String> SPECIAL_NAMES = List.of("_RESOURCE", "_s_", "_S_", "_t_");
    private static final Pattern OF_WORDS = Pattern.compile("[A-Za-z][A-Za-z0-9.\\[\\]*?]*");
    private static final Pattern SEPARATOR = Pattern.compile("[,;](/|$)");
    private static final Pattern WILDCARD = Pattern.compile("[*?]");
    private static final Pattern ATTRIBUTE = Pattern.compile("(cn|o|ou|dns|uid|emailaddress)[=:].*");

    private PatternValidator() {}

    /** Returns a hint on how to correct a resource pattern, or null if the pattern is valid. */
    static @Nullable String ofResource(String pattern) {
        char first = pattern.charAt(0);
        if (isQuote(first)) {
            return UNQUOTED;
        } else if (SEPARATOR.matcher(pattern).find()) {
            return SEPARATED;
        } else if (first == '/') {
            boolean isPath = !pattern.endsWith("/") && !pattern.contains("//") && !pattern.contains("\\");
            return isPath ? null : "a path such as /a/b, without a trailing slash; /a/* matches everything below /a";
        } else if (first == '*' || first == '?') {
            return null;
        } else if (!WILDCARD.matcher(pattern).find()) {
            return ResourceName.ofBytes(pattern.getBytes(StandardCharsets.UTF_8)) == null ? ANY_TEXT : null;
        }
        boolean isPossible =
                first == '_' ? mayBeSpecial(pattern) : OF_WORDS.matcher(pattern).matches();
        return isPossible ? null : ANY_TEXT;
    }

    /** Returns a hint on how to correct a principal pattern, or null if the pattern is valid. */
    static @Nullable String ofPrincipal(String pattern) {
        if (isQuote(pattern.charAt(0))) {
            return UNQUOTED;
        } else if (pattern.indexOf(',') >= 0 || pattern.indexOf(';') >= 0) {
            return SEPARATED;
        }
        return ATTRIBUTE.matcher(pattern.toLowerCase(Locale.ROOT)).matches()
                ? "the name alone, such as web1.example.com, without a CN= or DNS: prefix"
                : null;
    }

    private static boolean mayBeSpecial(String pattern) {
        String certain = WILDCARD.split(pattern, 2)[0];
        return SPECIAL_NAMES.stream().anyMatch(name -> name.startsWith(certain) || certain.startsWith(name));
    }

    private static boolean isQuote(char c) {
        return Stream.of('"', '\'', '\u201C', '\u201E', '\u2018').anyMatch(quote -> quote == c);
    }
}
