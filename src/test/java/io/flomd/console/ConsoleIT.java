package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.flomd.network.RunningProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks in Chromium that the console shows the holders and waiters of real clients, and can revoke their locks. */
@Tag("system")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT extends ConsoleFixture {
    /**
     * The number of attempts at a timing measurement. The test needs several, because a busy machine slows down only
     * some attempts, whereas a slow page slows down all of them.
     */
    private static final int ROUNDS = 5;

    @Test
    void showsNewHolderAndWaitersWithinOneSecond() {
        Page page = browser().open();
        long slowestMillis = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS && slowestMillis >= 1000; round++) {
            String resource = "seenSoon" + round;
            page.navigate(service().page("#/resource?name=" + resource));
            page.evaluate("""
                    () => {
                      window.seen = {};
                      new MutationObserver(() => {
                        for (const {dateTime} of document.querySelectorAll('#main tbody time')) {
                          window.seen[dateTime] ??= Date.now() - Date.parse(dateTime);
                        }
                      }).observe(document.body, {subtree: true, childList: true, attributes: true});
                    }
                    """);
            for (int client = 0; client < 4; client++) {
                service().client("anna@web1 soon.sh[" + client + "]", resource);
            }
            assertThat(page.locator("section[aria-label=Waiting] tbody tr")).hasCount(3);
            assertThat(page.locator("section[aria-label='Held by'] tbody tr")).hasCount(1);
            slowestMillis = ((Number) page.evaluate("() => Math.max(...Object.values(window.seen))")).longValue();
        }
        assertThat(slowestMillis).isLessThan(1000);
        page.navigate(service().page(""));
        assertThat(row(page, "seenSoon0")).containsText("+2");
    }

    @Test
    void nextWaiterGetsLockAfterOperatorRevokesItFromHolder() {
        RunningProcess holder = service().hold("ended");
        RunningProcess next = service().ask("ended");
        Page page = browser().open();
        page.navigate(service().page("#/resource?name=ended"));
        Locator first = page.locator("section[aria-label=Waiting] tbody td:first-child");
        assertThat(first).hasCount(1);
        String named = first.locator(".client").innerText();

        button(page, "Release the lock").click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("require an operator token");
        button(page, "Enter a token").click();
        page.getByLabel("Token").fill("a guess");
        button(page, "Sign in").click();
        assertThat(page.getByRole(AriaRole.ALERT)).isVisible();
        page.getByLabel("Token").fill(ServiceWithClients.OPERATOR_TOKEN);
        button(page, "Sign in").click();
        assertThat(button(page, "Operator")).isVisible();

        button(page, "Release the lock").click();
        assertThat(page.locator("#outcome")).containsText(named);
        page.getByLabel("Reason").fill("it holds up the others");
        page.getByLabel("Do not wait for the client to stop").check();
        button(page, "Release lock").click();
        assertThat(page.locator("#notice")).containsText(named);
        service().awaitLock(next);
        assertThat(holder.awaitEnd(Duration.ofSeconds(30))).isEqualTo(99);
        assertThat(page.locator("section[aria-label='Held by'] tbody td:first-child"))
                .containsText(named);
    }

    @Test
    void operatorCanViewAndRevokeLeases() throws Exception {
        String secret = UUID.randomUUID().toString();
        service().lease(secret, "PUT", "/locks/1", "ttl=2h&name=nightly&resource=/leased");
        service().lease(secret, "PUT", "/locks/2", "resource=/kept&keep=3h");
        service().lease(secret, "DELETE", "/locks/2", "");
        service().lease(UUID.randomUUID().toString(), "PUT", "/locks/1", "ttl=1s&name=gone&resource=/vanished");

        Page page = browser().open();
        page.navigate(service().page("#token=" + ServiceWithClients.OPERATOR_TOKEN));
        assertThat(row(page, "/kept")).containsText("kept, free in 2h");
        assertThat(page.getByLabel("Recent events")).containsText("gone from 127.0.0.1 lost its lease");

        page.navigate(service().page("#/resource?name=/leased"));
        Locator holder = page.locator("section[aria-label='Held by'] tbody td:first-child");
        assertThat(holder).containsText("nightly");
        assertThat(holder).containsText("lease, 1h 59m left");
        end(page, "Release the lock", "The client will keep its lease", "Release lock");
        assertThat(holder).hasCount(0);

        page.navigate(service().page("#/resource?name=/kept"));
        assertThat(holder).containsText("kept, free in 2h");
        holder.locator("a").click();
        assertThat(page.locator("h1")).containsText("Session 65537-");
        end(page, "End session", "before its keep time has elapsed", "End session");
        page.navigate(service().page("#/resource?name=/kept"));
        assertThat(page.getByLabel("Held by")).containsText("No client holds");
    }

    private static void end(Page page, String button, String effect, String confirmation) {
        button(page, button).first().click();
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        assertThat(dialog).containsText(effect);
        page.getByLabel("Reason").fill("to see that it works");
        dialog.getByRole(AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(confirmation))
                .click();
        assertThat(dialog).hasCount(0);
    }

    @Test
    void signsInWithTokenFromUrl() {
        Page page = browser().open();
        page.navigate(service().page("#token=no-token-of-this-service"));
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("The token is unknown");
        assertThat(button(page, "Read only")).hasCount(1);
        // Navigate in the same tab, so that the page is not reloaded.
        page.navigate(service().page("#token=" + ServiceWithClients.OPERATOR_TOKEN));
        assertThat(button(page, "Operator")).isVisible();
        assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(0);
        assertThat(page.url()).isEqualTo(service().page("#/"));
        page.reload();
        assertThat(button(page, "Operator")).isVisible();
    }

    /** Runs last, because the tests share one service. */
    @Order(Integer.MAX_VALUE)
    @Test
    void onlyOperatorsCanDrainTheService() {
        try (ServiceWithClients other = new ServiceWithClients()) {
            // Hold a lock over a connection, so that the drain has a client to wait for.
            other.hold("finished");
            Page page = browser().open();
            page.navigate(other.page(""));
            button(page, "Ready").click();
            assertThat(page.getByRole(AriaRole.DIALOG)).containsText("1 lock held");
            assertThat(button(page, "Drain and shut down…")).hasCount(0);
            button(page, "Close").click();

            button(page, "Read only").click();
            page.getByLabel("Token").fill(ServiceWithClients.OPERATOR_TOKEN);
            button(page, "Sign in").click();
            button(page, "Ready").click();
            button(page, "Drain and shut down…").click();
            page.getByLabel("Reason").fill("a new version");
            button(page, "Drain and shut down").click();
            assertThat(button(page, "Draining")).isVisible();
            assertThat(row(page, "finished")).isVisible();
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = ColorScheme.class,
            names = {"LIGHT", "DARK"})
    void pagesHaveNoSeriousAccessibilityViolations(ColorScheme colours) throws IOException {
        service().client("anna@web1 holds.sh[1]", "everybody");
        service().client("bob@web2 waits.sh[2]", "everybody");
        Page page = browser()
                .open(new Browser.NewContextOptions().setViewportSize(1440, 900).setColorScheme(colours));
        for (String hash : List.of("", "#/resources", "#/resource?name=everybody", "#/sessions")) {
            page.navigate(service().page(hash));
            assertThat(page.locator("tbody a").first()).isVisible();
            assertThat(seriousFindings(page)).as(hash).isEmpty();
        }
        page.keyboard().press("?");
        assertThat(page.getByRole(AriaRole.DIALOG)).isVisible();
        assertThat(seriousFindings(page)).as("help").isEmpty();
    }
}
