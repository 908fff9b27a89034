package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The list of resources when there are a hundred thousand. */
@Tag("system")
@Tag("release")
class ManyResourcesIT extends ConsoleFixture {
    private static final int COUNT = 100_000;
    /** A busy machine makes single rounds slow, a slow page all of them. */
    private static final int ROUNDS = 5;

    private static final double MAX_FRAME_MILLIS = 200;

    /** With a service of its own: when so many locks end, their events would push out those of the next test. */
    @Test
    void areListedFilteredAndScrolledWithoutAHitch() {
        try (ServiceWithClients many = new ServiceWithClients()) {
            many.holdMany(COUNT);
            Page page = browser().open();
            page.navigate(many.page("#/resources"));
            scrollAndFilter(page);
        }
    }

    private static void scrollAndFilter(Page page) {
        assertThat(page.locator("header.page")).containsText("100,000");
        page.evaluate("""
                () => {
                  let last = performance.now();
                  const frame = (now) => {
                    window.longestFrame = Math.max(window.longestFrame, now - last);
                    last = now;
                    requestAnimationFrame(frame);
                  };
                  requestAnimationFrame(frame);
                }
                """);
        double longestMillis = Double.MAX_VALUE;
        for (int round = 0; round < ROUNDS && longestMillis > MAX_FRAME_MILLIS; round++) {
            page.evaluate("() => { window.longestFrame = 0; }");
            scrollFar(page);
            page.locator("#search").fill("item0" + round + "0000");
            assertThat(page.locator("tr[aria-rowindex]")).hasCount(1);
            page.locator("#search").fill("");
            assertThat(page.locator("header.page")).containsText(Pattern.compile("100,000$"));
            longestMillis = ((Number) page.evaluate("() => window.longestFrame")).doubleValue();
        }
        assertThat(longestMillis).isLessThanOrEqualTo(MAX_FRAME_MILLIS);
    }

    /** Turns the wheel until rows are in sight that are several pages of the server away. */
    private static void scrollFar(Page page) {
        page.mouse().move(700, 500);
        int row = 0;
        for (int turn = 0; turn < 1000 && row < 2000; turn++) {
            page.mouse().wheel(0, 1200);
            row = ((Number)
                            page.evaluate(
                                    "() => Math.max(...[...document.querySelectorAll('tr[aria-rowindex]')].map(row => row.ariaRowIndex))"))
                    .intValue();
        }
        assertThat(row).isGreaterThanOrEqualTo(2000);
    }
}
