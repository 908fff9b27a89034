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

/**
 * Drives the system's Chromium. It collects every error that a page reports, such as a violation of the content
 * security policy.
 */
final class Chromium implements AutoCloseable {
    /** The headless build of Chromium. With the full browser, these tests would take about 25% longer. */
    static final String PROGRAM = "chromium-headless-shell";

    /**
     * Timeout for anything that a page is expected to show. On a busy machine, Playwright's default of five seconds is
     * too short.
     */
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

    /** Opens a page in a new browser context, without cookies or stored data. */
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

    /**
     * Closes all pages. Each open page occupies an event stream, and the service allows only a limited number of
     * streams.
     */
    void closePages() {
        for (BrowserContext context : List.copyOf(browser.contexts())) {
            // Remove the stubbed routes first, because their handlers would fail on a closed page.
            context.pages().forEach(Page::unrouteAll);
            context.close();
        }
    }

    /** Returns the errors that pages have reported since the last call. */
    List<String> takeErrors() {
        List<String> taken = List.copyOf(errors);
        errors.removeAll(taken);
        return taken;
    }

    /**
     * Whether the message is only the browser's own note about an HTTP error status. The console shows such errors
     * itself.
     */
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
