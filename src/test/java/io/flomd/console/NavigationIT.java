package io.flomd.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the console keeps the operator's place: in the history, in long lists and under the keyboard. */
@Tag("system")
@Tag("together")
class NavigationIT extends ConsoleFixture {

    @Test
    void backAndReloadReturnToTheSamePlaceInALongList() {
        service().holdMany(700);
        Page page = openAsOperator("#/resources?contains=item");
        assertThat(page.locator("header.page")).containsText("700 found");
        assertThat(row(page, "item000000")).isVisible();
        // This row is on the second page that the list loads.
        page.waitForFunction("() => { scrollTo(0, 600 * 54); return scrollY === 600 * 54; }");
        Locator seen = row(page, "item000605");
        seen.locator(".name").click();
        assertThat(page.locator("h1")).hasText("item000605");
        page.goBack();
        assertThat(seen).isInViewport();
        page.waitForFunction("() => history.state.top === scrollY");
        page.reload();
        assertThat(seen).isInViewport();
    }

    @Test
    void backPutsTheValuesOfTheUrlIntoTheFilters() {
        Page page = openAsOperator("#/resources");
        Locator type = page.locator("select[name=type]");
        Locator host = page.locator("input[name=host]");
        type.selectOption("set");
        assertThat(page.getByText("Clear")).isVisible();
        page.goBack();
        assertThat(page.getByText("Clear")).hasCount(0);
        type.selectOption("numeric");
        assertThat(page.getByText("Clear")).isVisible();
        page.getByLabel("Has waiters").check();
        page.waitForURL(Pattern.compile("waiting=true"));
        host.fill("typed but not applied");
        page.evaluate("history.go(-2)");
        assertThat(type).hasValue("");
        assertThat(host).hasValue("");
        assertThat(page.getByLabel("Has waiters")).not().isChecked();
    }

    @Test
    void backClosesTheDialog() {
        service().client("anna@web1 holds.sh[1]", "/left-open");
        Page page = openAsOperator("#/resources?contains=left-open");
        page.locator(".locks .name").click();
        assertThat(page.locator("h1")).hasText("/left-open");
        button(page, "Release the lock").click();
        assertThat(page.getByRole(AriaRole.DIALOG)).isVisible();
        page.goBack();
        assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(0);
    }

    @Test
    void searchFieldFollowsTheUrlAfterReloadAndBack() {
        Page page = openAsOperator("#/sessions");
        page.locator("#search").fill("kept");
        page.waitForURL(Pattern.compile("contains=kept"));
        page.reload();
        assertThat(page.locator("#search")).hasValue("kept");
        page.locator("#search").focus();
        page.goBack();
        assertThat(page.locator("#search")).hasValue("");
    }

    @Test
    void skipLinkStaysOnThePage() {
        Page page = openAsOperator("#/sessions");
        assertThat(page.locator("h1")).hasText("Sessions");
        page.getByText("Skip to content").press("Enter");
        assertThat(page.locator("main")).isFocused();
        assertThat(page.url()).endsWith("#/sessions");
    }

    @Test
    void keyboardOffersToReleaseOnlyARowThatIsInSight() {
        service().holdMany(100);
        Page page = openAsOperator("#/resources?contains=item");
        assertThat(button(page, "Operator")).isVisible();
        String isUncovered = """
                () => {
                  const {x, y} = document.activeElement.getBoundingClientRect();
                  return document.elementFromPoint(x + 2, y + 2) === document.activeElement;
                }""";
        Locator name = row(page, "item000012").locator(".name");
        name.focus();
        name.evaluate("link => scrollBy(0, link.getBoundingClientRect().top - 100)");
        page.keyboard().press("ArrowUp");
        assertThat(page.evaluate(isUncovered)).isEqualTo(true);

        page.evaluate("scrollBy(0, 60)");
        assertThat(page.evaluate(isUncovered)).isEqualTo(false);
        page.keyboard().press("r");
        assertThat(page.locator("dialog").getAttribute("open")).isNull();
        page.keyboard().press("r");
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("item000011");
    }

    @Test
    void lastPageOfJobsLeadsBack() throws InterruptedException {
        service()
                .runJobs(IntStream.range(0, 201)
                        .mapToObj("/paged/%03d"::formatted)
                        .toList());
        Page page = openAsOperator("#/jobs?name=paged");
        Locator first = page.locator(".jobs .name").first();
        for (String name : List.of("/paged/100", "/paged/200")) {
            page.locator(".next").getByText("Next").click();
            assertThat(first).hasText(name);
        }
        page.getByText("Previous page").click();
        assertThat(first).hasText("/paged/100");
        page.goBack();
        page.getByText("First page").click();
        assertThat(first).hasText("/paged/000");
    }

    @Test
    void lastPageOfSessionsLeadsBack() {
        for (int i = 0; i < 201; i++) {
            service().client("job@paged job.sh[" + i + "]", "/paged-sessions/" + i);
        }
        Page page = openAsOperator("#/sessions?host=paged");
        page.locator(".next").getByText("Next").click();
        assertThat(page.locator("tbody tr")).hasCount(1);
        page.getByText("Previous page").click();
        assertThat(page.locator("tbody tr")).hasCount(200);
    }
}
