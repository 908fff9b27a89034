package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the console's resource list with 100,000 resources. */
@Tag("system")
@Tag("release")
class ManyResourcesIT extends ConsoleFixture {
    private static final int COUNT = 100_000;
    /**
     * The number of attempts at a timing measurement. The test needs several, because a busy machine slows down only
     * some attempts, whereas a slow page slows down all of them.
     */
    private static final int ROUNDS = 5;

    private static final double MAX_FRAME_MILLIS = 200;

    /**
     * This test starts its own service. In the shared service, releasing so many locks would push out of the event
     * history the events that the next test expects.
     */
    @Test
    void staysResponsiveWhenFilteringAndScrollingManyResources() {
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

    /** Scrolls with the mouse wheel until the visible rows are several API pages down the list. */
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
