package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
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
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.FileSystemResource;

/**
 * Every supported type, option, meter and setting of the latest release still exists, so programs written against it
 * keep working.
 */
class BackwardCompatibilityTest {
    /**
     * Matches additions that can break callers: an enum constant, a subtype of a sealed type, or an abstract method.
     */
    private static final Pattern CONSTANT = Pattern.compile("(\\S+)\\.\\w+ (\\S+)");

    private static final Pattern KIND = Pattern.compile("\\S+ is (\\S+)");
    private static final Pattern DUTY = Pattern.compile("(\\S+)\\.\\w+ is to be implemented");
    private static final Pattern REQUIRED = Pattern.compile("(\\S+ \\S+) \\?(\\S+) is required");

    @Test
    void librariesStayCompatibleWithReleasedApi() throws Exception {
        compare("libraries.txt", Today.libraries(), BackwardCompatibilityTest::breaksCallers);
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

    @Test
    void cliOptionsStayBackwardCompatible() throws IOException {
        compare("command.txt", Today.command(), (line, released) -> false);
    }

    @Test
    void metersKeepNamesAndLabelsOfLatestRelease() throws IOException {
        compare("meters.txt", Today.meters(), (line, released) -> false);
    }

    @Test
    void keepsSettingNamesAndDefaultsOfLatestRelease() throws IOException {
        String file = "application.yml";
        Set<String> missing = Today.settings(new FileSystemResource(Release.settings()));
        assertThat(missing).hasSizeGreaterThan(20);
        missing.removeAll(Today.settings(new ClassPathResource(file)));
        ChangedOnPurpose.isAll(file, missing);
    }

    /** An addition to the API can break callers only if it extends a type that already existed in the release. */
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
    void detectsApiAdditionsThatBreakCallers(String line, String released, boolean breaks) {
        assertThat(breaksCallers(line, Set.of(released))).isEqualTo(breaks);
    }

    @ParameterizedTest
    @CsvSource({
        "get /a ?new is required, get /a, true",
        "get /a ?new, get /a, false",
        "get /a/{name} ?name is required, get /a/{name}, false",
        "get /new ?name is required, get /a, false"
    })
    void newRequiredParametersCountAsBreaking(String line, String released, boolean breaks) {
        assertThat(asksForMore(line, Set.of(released))).isEqualTo(breaks);
    }

    @Test
    void everyBreakingChangeIsListedInUpgradeGuide() {
        assertThat(ChangedOnPurpose.rowsWithoutPage()).isEmpty();
    }

    /** @param breaks tests whether a line that was added after the release breaks programs written for that release */
    static void compare(String file, Set<String> today, BiPredicate<String, Set<String>> breaks) throws IOException {
        Set<String> released = new HashSet<>(Files.readAllLines(Release.recorded(file, today)));
        assertThat(released).hasSizeGreaterThan(10);
        List<String> missing = new ArrayList<>(released);
        missing.removeAll(today);
        today.stream()
                .filter(line -> !released.contains(line) && breaks.test(line, released))
                .forEach(line -> missing.add("+ " + line));
        ChangedOnPurpose.isAll(file, missing);
    }

    /**
     * Returns whether the line adds a required parameter to an existing route. Path parameters do not count, because
     * they are always required.
     */
    static boolean asksForMore(String line, Set<String> released) {
        Matcher required = REQUIRED.matcher(line);
        return required.matches()
                && released.contains(required.group(1))
                && !required.group(1).contains("{" + required.group(2) + "}");
    }
}
