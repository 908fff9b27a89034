package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Clock;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.flomd.engine.LockSession;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the console when its data is incomplete or the server is unreachable. The console must not show false
 * information, and must keep showing the last known state.
 */
@Tag("system")
@Tag("together")
class OutageIT extends ConsoleFixture {
    /**
     * A duration in milliseconds. If the server is silent for this long, the console has certainly marked it as
     * unresponsive.
     */
    private static final int SILENCE = 5_000;

    @Test
    void showsLastKnownStateDuringOutage() throws IOException {
        service().client("anna@web1 backup.sh[4711]", "/outage");
        try (FaultyProxy proxy = new FaultyProxy(service().port())) {
            Page page = browser().open();
            page.clock().install();
            page.navigate("http://127.0.0.1:" + proxy.port() + "/");
            assertThat(row(page, "/outage")).isVisible();
            assertThat(page.getByText("live", new Page.GetByTextOptions().setExact(true)))
                    .isVisible();
            assertThat(button(page, "Ready")).isVisible();

            proxy.freeze();
            page.clock().fastForward(SILENCE);
            assertThat(button(page, "No response")).isVisible();
            assertThat(page.locator(".outdated"))
                    .containsText("The server is not responding. This page shows the state at ");
            assertThat(page.locator(".old")).containsText("/outage");
            assertThat(seriousFindings(page)).isEmpty();

            proxy.restore();
            assertThat(button(page, "Ready")).isVisible();
            assertThat(page.locator(".old")).hasCount(0);

            proxy.cut();
            assertThat(button(page, "No response")).isVisible();
            assertThat(page.locator(".old")).containsText("/outage");
        }
    }

    @Test
    void keepsScrollPositionWhenRequestFails() {
        service().holdMany(1000);
        Page page = openAsOperator("#/resources?contains=item");
        // A busy server answers with a part of the list at first, and the page is then too short to scroll that far.
        assertThat(page.locator("header.page")).containsText("1,000 found");
        assertThat(row(page, "item000000")).isVisible();
        page.evaluate("scrollTo(0, 18000)");
        Locator seen = row(page, "item000335");
        assertThat(seen).isInViewport();
        page.route("**/api/v1/resources?*", Route::abort);
        assertThat(page.locator(".outdated")).hasCount(1);
        assertThat(seen).isInViewport();
    }

    @Test
    void removesReleasedLocksFromList() {
        LockSession holder = service().holdMany(6000);
        Page page = openAsOperator("#/resources?contains=item");
        assertThat(page.locator("header.page")).containsText("6,000 found");
        page.waitForFunction("""
                () => {
                  scrollTo(0, document.body.scrollHeight);
                  return document.querySelector('tr[aria-rowindex="6001"]');
                }
                """);
        assertThat(row(page, "item005999")).isVisible();
        holder.close();
        assertThat(page.locator("tr[aria-rowindex]"))
                .hasCount(0, new LocatorAssertions.HasCountOptions().setTimeout(40_000));
    }

    @Test
    void showsLoadingIndicatorUntilResultsAreComplete() {
        AtomicBoolean complete = new AtomicBoolean();
        Page page = browser().open();
        page.route("**/api/v1/resources?*", route -> {
            if (complete.get()) {
                route.resume();
            } else {
                route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody("{\"at\":\"" + Instant.now() + "\",\"items\":[],\"total\":0,\"complete\":false}"));
            }
        });
        page.navigate(service().page(""));
        assertThat(page.getByText("Loading")).hasCount(2);
        assertThat(page.getByText(Pattern.compile("No (request|locks)"))).hasCount(0);
        service().client("anna@web1 first.sh[1]", "looked");
        complete.set(true);
        assertThat(row(page, "looked")).isVisible();
        assertThat(page.getByText("No request is waiting")).isVisible();
    }

    @Test
    void warnsWhenLockListIsTruncated() {
        LockSession session = service().holdMany(600);
        service().client("anna@web1 first.sh[1]", "zone");
        ServiceWithClients.acquire(session, "zone");
        Page page = openAsOperator("#/session?id=" + session.id());
        assertThat(page.getByLabel("Holds")).containsText("There may be more.");
        assertThat(page.getByLabel("Waits for")).not().containsText("Nothing");
        button(page, "End session").click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("item000002, at least ");
    }

    @Test
    void showsWaitersEvenIfThereAreMoreHoldersThanThePageLists() {
        for (int i = 0; i < 600; i++) {
            service().client("job@web" + i + " job.sh[" + i + "]", "/many/" + i);
        }
        service().client("anna@web1 late.sh[1]", "/many");
        Page page = openAsOperator("#/resource?name=/many");
        assertThat(page.getByLabel("Held by")).containsText("500+ holders");
        assertThat(page.locator("section[aria-label=Waiting]")).containsText("anna@web1 late.sh[1]");
    }

    @Test
    void signsInEvenIfBrowserBlocksSessionStorage() {
        Page page = browser().open();
        page.addInitScript("Object.defineProperty(window, 'sessionStorage', {get() { throw new Error('denied'); }})");
        page.navigate(service().page("#token=" + ServiceWithClients.OPERATOR_TOKEN));
        assertThat(button(page, "Operator")).isVisible();
    }

    @Test
    void stopsSendingTokenAfterItIsRejected() {
        AtomicInteger sent = new AtomicInteger();
        Page page = browser().open();
        page.onRequest(request -> {
            if ("Bearer replaced".equals(request.headers().get("authorization"))) {
                sent.incrementAndGet();
            }
        });
        page.addInitScript("sessionStorage.setItem('flomd-token', 'replaced')");
        page.clock().install();
        page.navigate(service().page(""));
        assertThat(page.locator("#notice")).containsText("no longer valid");
        assertThat(button(page, "Read only")).isVisible();
        int first = sent.get();
        page.waitForRequest("**/api/v1/info", () -> page.clock().fastForward(60_000));
        assertThat(sent.get()).isEqualTo(first).isLessThan(10);
    }

    @Test
    void showsLongestWaitInStatistics() {
        service().client("anna@web1 holds.sh[1]", "contended");
        service().client("bob@web2 waits.sh[1]", "contended");
        Page page = browser().open();
        page.navigate(service().page(""));
        assertThat(page.getByLabel("Statistics")).containsText("longest wait");
    }

    @Test
    void keepsRecentEventsWhenUserSwitchesPages() {
        Page page = openWithScriptedEvents();
        Locator feed = page.getByLabel("Recent events");
        page.evaluate("send('granted', {resource: '/earlier'})");
        assertThat(feed).containsText("/earlier");

        page.keyboard().press("2");
        assertThat(page.locator("h1")).containsText("Resources");
        page.keyboard().press("1");
        assertThat(feed).containsText("/earlier");
    }

    @Test
    void showsUncontendedLocksAgainWhenServerIsNoLongerBusy() {
        Page page = openWithScriptedEvents();
        Locator feed = page.getByLabel("Recent events");

        page.evaluate("for (let i = 0; i < 10; i++) send('granted', {resource: '/free'}); send('stats')");
        assertThat(feed).containsText("No contended locks");
        page.evaluate("send('waiting', {resource: '/taken'})");
        assertThat(feed).containsText("/taken");
        assertThat(feed).not().containsText("/free");

        page.evaluate("send('stats')");
        assertThat(feed).containsText("/free");
    }

    @Test
    void showsNewEventsAfterServerRestarts() {
        Page page = openWithScriptedEvents();
        Locator feed = page.getByLabel("Recent events");

        page.evaluate("send('gap', {missed: 0, more: true}); send('granted', {resource: '/restarted'})");
        assertThat(feed).containsText("/restarted");
        assertThat(feed).containsText("Some earlier events may be missing");
    }

    /**
     * Opens the overview with an event stream that the test fills by evaluating {@code send(kind, fields)}. Unlike a
     * routed response, the stream stays open, so no reconnection updates the page. The events are dated ahead, so that
     * they count as recent on a slow machine too.
     *
     * <p>The real stream is unsuitable here. The service removes the idle resources of earlier tests in bursts, and the
     * events of one burst can exceed the stream's limits and displace the test's own events.
     */
    private static Page openWithScriptedEvents() {
        Page page = browser().open();
        page.addInitScript("""
                const fetchFromServer = window.fetch;
                const events = new ReadableStream({start(stream) {
                  let id = 0;
                  window.send = (kind, fields) => {
                    const data = JSON.stringify({at: new Date(Date.now() + 60000), ...fields});
                    stream.enqueue(new TextEncoder().encode(`event: ${kind}\\nid: ${++id}\\ndata: ${data}\\n\\n`));
                  };
                }});
                window.fetch = async (url, options) =>
                    String(url).endsWith('/events') ? new Response(events) : fetchFromServer(url, options);
                """);
        page.navigate(service().page(""));
        assertThat(page.getByLabel("Recent events")).containsText("No events yet");
        return page;
    }

    @Test
    void showsHowManyEventsAreMissingFromListOfRecentEvents() {
        Page page = browser().open();
        page.route(
                "**/api/v1/events",
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("text/event-stream")
                        .setBody("event: gap\nid: 7\ndata: {\"missed\": 1234, \"more\": true}\n\n")));
        page.navigate(service().page(""));
        assertThat(page.getByLabel("Recent events")).containsText("1,234 or more earlier events are not shown");
    }

    @Test
    void leavesGapsInChartsWhereDataIsMissing() {
        Page page = browser().open();
        alter(page, "history/stats", answer -> """
                {"stepMillis": 10000, "startsAt": "%s", "series": {"waiters": [5, 5, null, null, 7, 7]}}
                """.formatted(Instant.now().minusSeconds(59)));
        page.navigate(service().page(""));
        Locator line = page.locator(".plot .line").first();
        assertThat(line).hasAttribute("d", Pattern.compile("M[^M]+M[^M]+"));
        page.evaluate("""
                () => {
                  Object.defineProperty(document, 'hidden', {value: true, configurable: true});
                  document.dispatchEvent(new Event('visibilitychange'));
                  Object.defineProperty(document, 'hidden', {value: false});
                }
                """);
        page.waitForRequest(
                "**/api/v1/history/stats",
                () -> page.evaluate("document.dispatchEvent(new Event('visibilitychange'))"));
    }

    @Test
    void consoleToleratesUnknownUrlAndWrongBrowserClock() {
        service().client("anna@web1 clock.sh[1]", "clock");
        Page page = browser().open();
        page.clock()
                .install(new Clock.InstallOptions()
                        .setTime(Instant.now().minusSeconds(7200).toEpochMilli()));
        page.navigate(service().page("#/constructor"));
        assertThat(row(page, "clock")).isVisible();
        button(page, "Ready").click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText(Pattern.compile("Started.*, [0-9][0-9ms ]* ago"));
    }
}
