package io.flomd.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.ConsoleMessage;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The system's Chromium. Whatever a page reports as an error, such as a breach of its own policy, is kept. */
final class Chromium implements AutoCloseable {
    /** Chromium without its windows and profiles, which would take a quarter of the time of these tests. */
    static final String PROGRAM = "chromium-headless-shell";

    /** Longest wait for anything that a page must show. A busy machine needs more than the tool's five seconds. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> errors = Collections.synchronizedList(new ArrayList<>());

    Chromium() {
        PlaywrightAssertions.setDefaultAssertionTimeout(LIMIT.toMillis());
        playwright = Playwright.create(new Playwright.CreateOptions()
                .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1", "PLAYWRIGHT_NODEJS_PATH", program("node"))));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(Path.of(program(PROGRAM)))
                        .setArgs(List.of("--no-sandbox")));
    }

    /** A page of its own, with nothing remembered. */
    Page open(Browser.NewContextOptions options) {
        BrowserContext context = browser.newContext(options.setLocale("en-GB").setTimezoneId("Europe/Rome"));
        context.setDefaultTimeout(LIMIT.toMillis());
        Page page = context.newPage();
        page.onPageError(errors::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") && !isRefusalByServer(message)) {
                errors.add(message.text());
            }
        });
        return page;
    }

    Page open() {
        return open(new Browser.NewContextOptions().setViewportSize(1440, 900));
    }

    /** Closes all pages; each takes one of the event streams that there are. */
    void closePages() {
        for (BrowserContext context : List.copyOf(browser.contexts())) {
            // A handler that makes up answers would find the page closed.
            context.pages().forEach(Page::unrouteAll);
            context.close();
        }
    }

    /** Returns what pages have reported since the last call. */
    List<String> takeErrors() {
        List<String> taken = List.copyOf(errors);
        errors.removeAll(taken);
        return taken;
    }

    /** The browser notes each answer that is no success; the page tells it in its own words. */
    private static boolean isRefusalByServer(ConsoleMessage message) {
        return message.text().startsWith("Failed to load resource");
    }

    private static String program(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is not on the PATH"))
                .toString();
    }

    @Override
    public void close() {
        browser.close();
        playwright.close();
    }
}
