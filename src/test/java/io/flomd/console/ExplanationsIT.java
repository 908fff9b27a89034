package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.flomd.engine.LockSession;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the console explains locks: their reasons, relations and history, and the outcome of a revocation. */
@Tag("system")
@Tag("together")
class ExplanationsIT extends ConsoleFixture {
    /** Script that returns the elements whose text is truncated. */
    private static final String CUT =
            "all => all.filter(one => one.scrollWidth > one.clientWidth || one.getBoundingClientRect().right > innerWidth)"
                    + ".map(one => one.textContent)";

    private static LockSession ask(String process, String name, LockMode mode, int priority, String reason) {
        LockSession session = service().client(process);
        session.acquire(new AcquireRequest(ResourceName.of(name), mode, 0, true, true, 0)
                .with(new AcquireOptions(priority, null, null, reason, false)));
        return session;
    }

    private static Locator group(Page page, String name) {
        return page.getByRole(AriaRole.GROUP, new Page.GetByRoleOptions().setName(name));
    }

    @Test
    void listsAllHoldersOfSharedLock() throws Exception {
        String writer = "ops@bastion.example.com rebuild-search-index.sh[4]";
        LockSession first = ask("batch@worker1 report.py[1]", "/shared-reports", LockMode.PR, 0, "part <b>1</b>");
        LockSession second = ask("batch@worker2 report.py[2]", "/shared-reports", LockMode.PR, 0, "part 2");
        LockSession third = ask("batch@worker3 report.py[3]", "/shared-reports", LockMode.PR, 0, "part 3");
        ask(writer, "/shared-reports", LockMode.EX, 5, "new index");
        Page page = openAsOperator("");
        page.setViewportSize(1280, 800);

        Locator wait = page.locator("section[aria-label='Longest waits'] tr", hasText("/shared-reports"));
        assertThat(wait.locator(".c-holder")).hasText("batch@worker1 report.py[1] +2 morePR part <b>1</b>");
        assertThat(wait.locator(".c-waiter")).hasText(writer + "priority 5 new index");
        Locator event = page.locator(".events li", hasText(writer));
        assertThat(event).containsText("waits for /shared-reports priority 5 new index");
        assertThat((List<?>) event.locator("*").evaluateAll(CUT)).isEmpty();
        assertThat(page.locator(".plot", hasText("Wait time"))
                        .locator(".axis span")
                        .first())
                .hasText(Pattern.compile("\\d\\d:\\d\\d|\\d+ \\w+"));

        page.keyboard().press("3");
        Locator session = page.locator(".sessions tr", hasText(writer));
        assertThat(session.locator(".client")).hasText(writer);
        assertThat(session.locator(".c-waits")).containsText("/shared-reports");
        session.locator(".name").click();
        assertThat(page.locator(".node.session title", hasText("rebuild"))).hasText(writer);

        button(page, "Release the lock of batch@worker1").click();
        Locator summary = page.locator("#outcome .summary");
        assertThat(summary).hasText("2 other holders will remain. 1 request will keep waiting.");
        assertThat(page.getByRole(AriaRole.DIALOG).locator(".facts")).containsText("part <b>1</b>");
        assertThat(group(page, "Still waiting").locator(".client")).hasText(writer);
        assertThat(seriousFindings(page)).isEmpty();
        second.close();
        third.close();
        assertThat(summary).hasText("1 waiting request will be granted.");

        alter(page, "locks/*", answer -> answer.replace("\"outcome\"", "\"unknown\""));
        service().client("anna@web1 event.sh[5]", "anything");
        assertThat(summary).containsText("cannot be predicted");

        page.unrouteAll();
        first.close();
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("No client holds the lock");
        assertThat(summary).hasCount(0);
        assertThat(button(page, "Release lock")).isDisabled();
    }

    @Test
    void timelineShowsHostOfEachLockHolderAndWaiter() {
        LockSession first = ask("root@web1 nightly.sh[1]", "/cron/nightly", LockMode.EX, 0, "backup <i>1</i>");
        LockSession second = ask("root@web2 nightly.sh[2]", "/cron/nightly", LockMode.EX, 0, "backup 2");
        Page page = openAsOperator("#/resource?name=/cron/nightly");
        assertThat(page.locator(".lane", hasText("web2")).locator(".wait.open")).hasCount(1);
        first.close();
        assertThat(page.locator(".lane", hasText("web2")).locator(".hold.open")).hasCount(1);
        second.close();

        // Simulates a resource that was last used over an hour ago, so that only its timeline remains.
        page.route(
                "**/api/v1/resource?*",
                route -> route.fulfill(new Route.FulfillOptions().setStatus(404).setBody("{}")));
        page.reload();
        assertThat(page.locator(".lane .host")).hasText(new String[] {"web1", "web2"});
        Locator rows = page.locator(".history tbody tr");
        assertThat(rows.locator(".c-who"))
                .hasText(new String[] {"root@web2 nightly.sh[2]backup 2", "root@web1 nightly.sh[1]backup <i>1</i>"});
        assertThat(rows.first())
                .containsText(Pattern.compile("\\d\\d:\\d\\d:\\d\\d\\s+\\d+ m?s\\s+\\d+ m?s\\s+Connection lost"));
        assertThat(page.locator(".reach")).containsText("Complete since ");
        button(page, "24 hours").click();
        assertThat(page.locator(".legend")).containsText("Record incomplete");

        String later = Instant.now().plusSeconds(10).toString();
        alter(page, "timeline?*", answer -> answer.replaceAll("(\"completeSince\":\")[^\"]*", "$1" + later));
        page.reload();
        assertThat(page.locator(".reach")).containsText("Earlier entries may be missing.");
    }

    @Test
    void showsWhichLocksAreNestedAndWhichWereRequestedTogether() throws Exception {
        String key = UUID.randomUUID().toString();
        String job = UUID.randomUUID().toString();
        String both = UUID.randomUUID().toString();
        service().lease(key, "PUT", "/locks/1", "ttl=1h&name=tester&resource=/stage");
        service().lease(job, "PUT", "/locks/1", "ttl=1h&name=migration&resource=/stage/db&under=" + key);
        service().lease(both, "PUT", "/locks/1", "ttl=1h&name=exporter&resource=/export-a&resource=/export-b");
        try {
            Page page = openAsOperator("#/resources");
            assertThat(row(page, "tester")).containsText("reservation, 1 job");
            assertThat(row(page, "migration").locator(".name")).hasText("/stage/db");
            assertThat(row(page, "migration")).containsText("under reservation");
            assertThat(row(page, "/export-a")).containsText("1 of 2 locks");
            row(page, "/export-a").getByText("Release…").click();
            assertThat(page.getByRole(AriaRole.DIALOG)).containsText("Requested together with /export-b (held)");
            assertThat(page.locator("#outcome")).containsText("will keep the other locks in its request");
            page.keyboard().press("Escape");

            row(page, "migration").locator(".name").click();
            assertThat(page.getByLabel("Jobs under the reservation")).containsText("migration from 127.0.0.1");
            button(page, "Release the lock of tester").click();
            assertThat(group(page, "Also released")).containsText("/stage/db");
        } finally {
            for (String secret : List.of(job, key, both)) {
                service().lease(secret, "DELETE", "", "");
            }
        }
    }

    private static Page.LocatorOptions hasText(String text) {
        return new Page.LocatorOptions().setHasText(text);
    }
}
