package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console on large and small desktop screens, and on phones. */
@Tag("system")
@Tag("release")
class ScreenSizesIT extends ConsoleFixture {
    /** Script that returns the buttons that are too small to tap. */
    private static final String SMALL =
            "all => all.filter(one => one.offsetParent && one.offsetHeight < 44).map(one => one.outerHTML)";

    @ParameterizedTest
    @ValueSource(ints = {1920, 1280})
    void durationsAreNotTruncatedOnDesktopScreens(int width) {
        service().client("anna@web1 long.sh[1]", "wide");
        service().client("anna@web1 long.sh[2]", "wide");
        Page page = browser().open(new Browser.NewContextOptions().setViewportSize(width, 900));
        String since = Instant.now().minusSeconds(86_390).toString();
        alter(
                page,
                "resources?*",
                answer -> answer.replaceAll("((longest(Hold|Wait)S|\"s)ince\":\")[^\"]*", "$1" + since));
        page.navigate(service().page(""));
        Locator times = page.locator("td.c-time");
        assertThat(times.first()).hasText("23h 59m");
        assertThat((List<?>) times.evaluateAll("cells => cells.filter(cell => cell.scrollWidth > cell.clientWidth)"))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = ColorScheme.class,
            names = {"LIGHT", "DARK"})
    void allControlsAreUsableOnPhoneScreen(ColorScheme colours) throws IOException {
        service().client("anna@web1 small.sh[1]", "small");
        service().client("bob@web2 waits.sh[1]", "small");
        Page page = browser()
                .open(new Browser.NewContextOptions().setViewportSize(390, 844).setColorScheme(colours));
        page.navigate(service().page(""));
        for (String name : List.of("Overview", "Resources", "Sessions")) {
            page.getByRole(
                            AriaRole.LINK,
                            new Page.GetByRoleOptions().setName(name).setExact(true))
                    .click();
            assertThat(page.locator("h1")).hasText(name);
            assertThat(page.locator(".end").first()).isVisible();
            assertThat((List<?>) page.locator(".end, #search, .bar button").evaluateAll(SMALL))
                    .isEmpty();
            assertThat(page.evaluate("document.documentElement.scrollWidth"))
                    .as(name)
                    .isEqualTo(390);
            assertThat(seriousFindings(page)).as(name).isEmpty();
        }
        page.locator(".sessions .name").first().click();
        assertThat(page.locator(".timeline")).isVisible();
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
        page.goBack();
        button(page, "Filters").click();
        Locator fields = page.locator(".filters input");
        assertThat(fields.first()).isVisible();
        assertThat((List<?>) fields.evaluateAll("all => all.filter(one => one.getBoundingClientRect().right > 390)"))
                .isEmpty();
    }
}
