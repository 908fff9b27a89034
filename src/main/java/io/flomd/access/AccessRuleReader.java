package io.flomd.access;

import io.flomd.access.AccessRule.ResourcePattern;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses a rule: {@code allow} or {@code deny}, then conditions such as {@code what=lock|wait}, in any order. Each
 * condition may appear only once.
 */
final class AccessRuleReader {
    private static final Set<AccessAction> RESOURCE_ACTIONS = Arrays.stream(AccessAction.values())
            .filter(AccessAction::hasResource)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(AccessAction.class)));

    /** Matches whitespace, including the no-break spaces that rules copied from web pages may contain. */
    private static final Pattern BLANKS = Pattern.compile("[\\s\\p{Z}]+");

    private final int index;
    private final String text;
    private final Set<AccessAction> actions = EnumSet.noneOf(AccessAction.class);
    private final List<IpNetwork> networks = new ArrayList<>();
    private boolean unix;
    private final List<Glob> principals = new ArrayList<>();
    private final List<ResourcePattern> resources = new ArrayList<>();
    private final Set<ResourceType> types = EnumSet.noneOf(ResourceType.class);
    private final Set<LockMode> modes = EnumSet.noneOf(LockMode.class);

    private AccessRuleReader(int index, String text) {
        this.index = index;
        this.text = text;
    }

    static AccessRule read(int index, String text) {
        return new AccessRuleReader(index, text).read();
    }

    static AccessRule shutdown(String name, boolean allows, boolean unix, List<IpNetwork> networks) {
        return new AccessRule(
                name,
                allows,
                Set.of(AccessAction.SHUTDOWN),
                List.copyOf(networks),
                unix,
                List.of(),
                List.of(),
                Set.of(),
                Set.of());
    }

    private AccessRule read() {
        String[] words = BLANKS.matcher(text).replaceAll(" ").strip().split(" ");
        boolean allows = words[0].equals("allow");
        if (!allows && !words[0].equals("deny")) {
            throw bad("begins with '" + words[0] + "'", "allow or deny, followed by conditions");
        }
        Set<String> seen = new HashSet<>();
        for (String word : Arrays.asList(words).subList(1, words.length)) {
            int equals = word.indexOf('=');
            String condition = equals < 0 ? word : word.substring(0, equals);
            if (!seen.add(condition)) {
                throw bad("has " + condition + " twice", "each condition once, with values separated by |");
            }
            for (String value : word.substring(equals + 1).split("\\|", -1)) {
                condition(equals < 0 ? "" : condition, word, value);
            }
        }
        return rule(allows);
    }

    private AccessRule rule(boolean allows) {
        boolean ofResources = !resources.isEmpty() || !types.isEmpty() || !modes.isEmpty();
        if (actions.isEmpty()) {
            actions.addAll(ofResources ? RESOURCE_ACTIONS : EnumSet.allOf(AccessAction.class));
            actions.removeIf(action -> allows && action.mustBeNamed());
        } else if (ofResources && !RESOURCE_ACTIONS.containsAll(actions)) {
            throw bad(
                    "uses resource=, types= or modes= with an action that has no resource",
                    "what=" + words(RESOURCE_ACTIONS.stream().map(AccessAction::word)));
        }
        return new AccessRule(
                String.valueOf(index),
                allows,
                Set.copyOf(actions),
                List.copyOf(networks),
                unix,
                List.copyOf(principals),
                List.copyOf(resources),
                Set.copyOf(types),
                Set.copyOf(modes));
    }

    private void condition(String condition, String word, String value) {
        switch (condition) {
            case "what" -> actions.add(constant(AccessAction.values(), AccessAction::word, word, value));
            case "types" -> types.add(constant(ResourceType.values(), ResourceType::word, word, value));
            case "modes" -> modes.add(constant(LockMode.values(), LockMode::name, word, value));
            case "from" -> from(word, value);
            case "principal" ->
                // Principal names are matched case-insensitively, like host names.
                principals.add(pattern(text -> new Glob(text, true), PatternValidator::ofPrincipal, word, value));
            case "resource" -> {
                resources.add(pattern(ResourcePattern::new, PatternValidator::ofResource, word, value));
                String composed = Normalizer.normalize(value, Normalizer.Form.NFC);
                if (!composed.equals(value)) {
                    // Also match the composed Unicode form of the pattern. A file written on macOS may store accented
                    // letters in decomposed form, while clients send the composed form.
                    resources.add(new ResourcePattern(composed));
                }
            }
            default ->
                throw bad(
                        "has '" + word + "'",
                        "the conditions what=, from=, principal=, resource=, types= and modes=, separated by spaces");
        }
    }

    private void from(String word, String value) {
        if (value.equals("unix")) {
            unix = true;
        } else if (IpNetwork.isNetwork(value)) {
            networks.add(IpNetwork.parse(value));
        } else {
            throw bad("has '" + word + "'", "unix, IP addresses or networks such as 192.0.2.0/24, separated by |");
        }
    }

    /** @param validator returns a correction hint for a pattern that can never match, and null for a valid pattern */
    private <T> T pattern(
            Function<String, T> parser, Function<String, @Nullable String> validator, String word, String value) {
        try {
            T pattern = parser.apply(value);
            String allowed = validator.apply(value);
            if (allowed != null) {
                throw bad("has '" + word + "', which can never match", allowed);
            }
            return pattern;
        } catch (IllegalArgumentException e) {
            throw bad(
                    "has '" + word + "'",
                    "patterns of 1 to " + Glob.MAX_BYTES + " bytes, with * and ?, separated by |");
        }
    }

    private <T> T constant(T[] values, Function<T, String> toWord, String word, String value) {
        return Arrays.stream(values)
                .filter(candidate ->
                        toWord.apply(candidate).toLowerCase(Locale.ROOT).equals(value.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() ->
                        bad("has '" + word + "'", words(Arrays.stream(values).map(toWord))));
    }

    private static String words(Stream<String> values) {
        return values.collect(Collectors.joining(", ")) + ", separated by |";
    }

    private AccessRuleException bad(String what, String allowed) {
        return new AccessRuleException(
                index, "rules[" + index + "] = " + text + ": " + what + ". Expected: " + allowed);
    }
}
