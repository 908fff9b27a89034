package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the search, the names and the commands of the console lead to the lock that the user means. */
@Tag("system")
@Tag("together")
class SearchIT extends ConsoleFixture {

    /** Script that returns the elements of which a part is cut off by their cell or by the screen. */
    private static final String CUT = """
            all => all.filter(one => {
              const own = one.getBoundingClientRect();
              const cell = one.closest('td').getBoundingClientRect();
              return own.right > Math.min(cell.right + 1, innerWidth) || own.bottom > cell.bottom + 1;
            }).map(one => one.textContent)""";

    private static Locator names(Page page) {
        return page.locator(".locks .c-name a.name");
    }

    @Test
    void searchWithoutSlashLeadsToTheLockThatIsHeld() {
        service().client("anna@web1 backup.sh[1]", "/twin");
        Page page = openAsOperator("");
        page.locator("#search").fill("twin");
        page.locator(".exact a").click();
        assertThat(page.locator("h1")).hasText("/twin");
        assertThat(page.getByLabel("Held by")).containsText("backup.sh[1]");

        page.navigate(service().page("#/resource?name=twin"));
        assertThat(page.locator("main")).containsText("/twin (in use) is not the same lock as twin");
        assertThat(button(page, "Operator")).isVisible();
        button(page, "Reserve…").click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("/twin (in use) is not the same lock");
    }

    @Test
    void searchForUnknownTextOffersTheNamesThatFlomWouldUse() {
        Page page = openAsOperator("#/resources?contains=unheard");
        assertThat(page.locator(".exact a")).hasText(new String[] {"unheard", "/unheard"});
        page.locator("#search").fill("un-heard");
        assertThat(page.locator(".exact a")).hasText(new String[] {"/un-heard"});
    }

    @ParameterizedTest
    @ValueSource(ints = {1280, 390})
    void namesThatDifferOnlyAtTheEndOrInTheMiddleAreShownWhole(int width) {
        String[] all = {
            "/customer-invoice-export-2027-asia",
            "/customer-invoice-export-2027-eu",
            "/customer-invoice-export-2027-us",
            "/customer-" + "very-long-".repeat(6) + "1" + "-and-longer".repeat(6),
            "/customer-" + "very-long-".repeat(6) + "2" + "-and-longer".repeat(6)
        };
        service().client("anna@web1 export.sh[1]", all);
        Page page = openAsOperator("#/resources?contains=customer-");
        page.setViewportSize(width, 900);
        assertThat(names(page)).hasCount(all.length);
        assertThat((List<?>) names(page).evaluateAll(CUT)).isEmpty();
        assertThat(names(page)).hasText(all);
        page.waitForFunction("""
                () => new Set([...document.querySelectorAll('tr[aria-rowindex]')].map(row => row.offsetHeight)).size === 1
                """);
    }

    @Test
    void searchListsEveryMatchingPathOfATree() {
        holdOrders();
        Page page = openAsOperator("#/resources?contains=orders/1");
        assertThat(names(page).nth(1)).hasText("/orders/101");
        assertThat(page.locator("header.page")).containsText("100 found");
        row(page, "/orders/102").getByText("Release…").click();
        assertThat(page.getByRole(AriaRole.DIALOG).locator("dd").first()).hasText("/orders/102");
    }

    @Test
    void pageOfLargeTreeBeginsWithItsWaitersAndLinksToItsPaths() {
        holdOrders();
        service().client("bob@web2 waits.sh[2]", "/orders/250");
        Page page = openAsOperator("#/resource?name=/orders");
        assertThat(page.locator("section[aria-label=Waiting] tbody tr")).isInViewport();
        Locator holders = page.locator("section[aria-label='Held by'] .c-path a");
        assertThat(holders.first()).hasText("/orders/250");
        button(page, "Show all 300").first().click();
        // The rows appear with the next animation frame, and until then the last row is another one.
        assertThat(holders).hasCount(300);
        holders.last().click();
        assertThat(page.locator("h1")).hasText("/orders/300");
    }

    private static void holdOrders() {
        service()
                .client(
                        "shop@app1 java[1]",
                        IntStream.rangeClosed(1, 300)
                                .mapToObj("/orders/%03d"::formatted)
                                .toArray(String[]::new));
    }

    @Test
    void searchIgnoresCase() {
        service().client("anna@web1 backup.sh[1]", "/lower-case");
        assertThat(names(openAsOperator("#/resources?contains=LOWER-CASE"))).hasText("/lower-case");
    }

    @Test
    void searchFindsJobThatIsNotRunning() throws InterruptedException {
        service().runJobs(List.of("/idle-report"));
        Page page = openAsOperator("");
        page.locator("#search").fill("Idle-Rep");
        page.getByLabel("Matching jobs").getByText("/idle-report").click();
        assertThat(page.getByLabel("Recent runs")).containsText("Succeeded");
    }

    @Test
    void commandsOfEmptyPagesReachThisServer() {
        Page page = openAsOperator("#/jobs");
        Locator command = page.locator(".empty code");
        assertThat(command).containsText("-p " + service().lockPort());
        assertThat(service().type(command.innerText()).awaitEnd(Duration.ofMinutes(1)))
                .isZero();
        assertThat(row(page, "/nightly")).containsText("Succeeded");

        // Other tests may have left reservations in the shared service.
        alter(page, "resources?*", answer -> "{\"items\":[],\"total\":0,\"complete\":true}");
        page.navigate(service().page("#/resources"));
        assertThat(command).containsText("sleep 300");
        service().type(command.innerText());
        page.navigate(service().page("#/resource?name=/backup"));
        assertThat(page.getByLabel("Held by")).containsText("sleep[");
    }

    @Test
    void hostFilterFindsTheLocksThatTheHostWaitsFor() {
        service().client("anna@web1 holds.sh[1]", "/filtered/a", "/filtered/b");
        service().client("bob@waiting9 waits.sh[2]", "/filtered/b");
        assertThat(names(openAsOperator("#/resources?host=waiting9"))).hasText("/filtered/b");
    }
}
