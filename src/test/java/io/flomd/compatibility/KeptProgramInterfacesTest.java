package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.FileSystemResource;

/** Programs written against an earlier release run: what they use of flomd is there. */
class KeptProgramInterfacesTest {
    /** A constant of an enum, a kind of a sealed type, and a method without a body. */
    private static final Pattern CONSTANT = Pattern.compile("(\\S+)\\.\\w+ (\\S+)");

    private static final Pattern KIND = Pattern.compile("\\S+ is (\\S+)");
    private static final Pattern DUTY = Pattern.compile("(\\S+)\\.\\w+ is to be implemented");
    private static final Pattern REQUIRED = Pattern.compile("(\\S+ \\S+) \\?(\\S+) is required");

    static List<Release> releases() {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theLibrariesHaveTheirTypesAndMethodsAndTheirSwitchesTheirCases(Release release) throws Exception {
        compare(release, "libraries.txt", Today.libraries(), KeptProgramInterfacesTest::breaksCallers);
    }

    private static boolean breaksCallers(String line, Set<String> released) {
        Matcher constant = CONSTANT.matcher(line);
        Matcher kind = KIND.matcher(line);
        Matcher duty = DUTY.matcher(line);
        return (constant.matches()
                        && constant.group(1).equals(constant.group(2))
                        && released.contains(constant.group(1) + " is java.lang.Enum"))
                || (kind.matches() && released.contains(kind.group(1) + " is sealed"))
                || (duty.matches() && released.contains(duty.group(1)));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theCommandHasItsOptionsAndKeys(Release release) {
        compare(release, "command.txt", Today.command(), (line, released) -> false);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theMetersHaveTheirNamesAndLabels(Release release) {
        compare(release, "meters.txt", Today.meters(), (line, released) -> false);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theConfigurationHasItsKeysAndDefaults(Release release) throws IOException {
        String file = "application.yml";
        release.lines(file, Files.readAllLines(Path.of(file)));
        Set<String> missing = Today.settings(new FileSystemResource(release.file(file)));
        assertThat(missing).hasSizeGreaterThan(20);
        missing.removeAll(Today.settings(new ClassPathResource(file)));
        ChangedOnPurpose.isAll(release, file, missing);
    }

    /** What a release would have to have had, so that the line breaks its callers. */
    @ParameterizedTest
    @CsvSource({
        "a.Mode.NEW a.Mode, a.Mode is java.lang.Enum, true",
        "a.Mode.NEW a.Mode, a.Mode, false",
        "a.Mode.ofText(java.lang.String) a.Mode, a.Mode is java.lang.Enum, false",
        "a.Place$New is a.Place, a.Place is sealed, true",
        "a.Place$New is a.Place, a.Place, false",
        "a.Observer.onNew is to be implemented, a.Observer, true",
        "a.New.run is to be implemented, a.Observer, false"
    })
    void newCasesAndDutiesBreakCallers(String line, String released, boolean breaks) {
        assertThat(breaksCallers(line, Set.of(released))).isEqualTo(breaks);
    }

    @ParameterizedTest
    @CsvSource({
        "get /a ?new is required, get /a, true",
        "get /a ?new, get /a, false",
        "get /a/{name} ?name is required, get /a/{name}, false",
        "get /new ?name is required, get /a, false"
    })
    void newParametersThatMustBeGivenBreakCallers(String line, String released, boolean breaks) {
        assertThat(asksForMore(line, Set.of(released))).isEqualTo(breaks);
    }

    @Test
    void thePageForUpgradesHasARowForEachChange() {
        assertThat(ChangedOnPurpose.rowsWithoutPage()).isEmpty();
    }

    /** @param breaks whether a line that the release did not have breaks its programs */
    static void compare(Release release, String file, Set<String> today, BiPredicate<String, Set<String>> breaks) {
        Set<String> released = new HashSet<>(release.lines(file, today));
        assertThat(released).hasSizeGreaterThan(10);
        List<String> missing = new ArrayList<>(released);
        missing.removeAll(today);
        today.stream()
                .filter(line -> !released.contains(line) && breaks.test(line, released))
                .forEach(line -> missing.add("+ " + line));
        ChangedOnPurpose.isAll(release, file, missing);
    }

    /**
     * Whether a parameter that must be given came to a route that was there without it. One of the path always had to
     * be.
     */
    static boolean asksForMore(String line, Set<String> released) {
        Matcher required = REQUIRED.matcher(line);
        return required.matches()
                && released.contains(required.group(1))
                && !required.group(1).contains("{" + required.group(2) + "}");
    }
}
