package io.flomd.restart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with a server that has returned a minute after its orderly stop. */
class NoteKeeperTest {
    private static final List<Place> PLACES = List.of(Place.ofPort(1));
    private static final Duration GRACE = Duration.ofMinutes(5);

    private Duration now = Duration.ofDays(1);
    private RestartNotes notes;
    private NoteKeeper keeper;

    @BeforeEach
    void restart(@TempDir Path dir) throws IOException {
        notes = new RestartNotes(List.of(dir), () -> now.toMillis());
        new NoteKeeper(notes, PLACES, GRACE).onRestart();
        now = now.plusMinutes(1);
        keeper = new NoteKeeper(notes, PLACES, GRACE);
    }

    private void report(Duration later, Duration promised) throws IOException {
        now = now.plus(later);
        keeper.onPromises(promised, now.toNanos());
    }

    private Duration left() {
        return Duration.ofMillis(notes.find(PLACES).stream()
                .mapToLong(RestartNotes.Note::leftMillis)
                .sum());
    }

    @Test
    void noteLastsAsLongAsThePromiseOfAnAbsentClient() throws IOException {
        for (Duration promised = GRACE; !promised.isZero(); promised = promised.minusSeconds(10)) {
            report(Duration.ofSeconds(10), promised);
            assertThat(left()).isEqualTo(promised);
        }
    }

    @Test
    void noteCoversPromiseThatIsLongerThanTheNewGraceTime() throws IOException {
        keeper = new NoteKeeper(notes, PLACES, Duration.ZERO);
        report(Duration.ZERO, GRACE);
        assertThat(left()).isEqualTo(GRACE);
    }

    @Test
    void removesNoteOnlyWhenAllClientsHaveBeenBackForAWhile() throws IOException {
        report(Duration.ZERO, Duration.ZERO);
        report(Duration.ofSeconds(1), GRACE);
        report(NoteKeeper.SETTLING, Duration.ZERO);
        report(NoteKeeper.SETTLING.minusNanos(1), Duration.ZERO);
        assertThat(left()).isPositive();
        report(Duration.ofNanos(1), Duration.ZERO);
        assertThat(left()).isZero();
        assertThat(keeper.isDone()).isTrue();
    }

    @Test
    void failedStartLeavesNoteInPlace() {
        keeper.onExit();
        assertThat(left()).isEqualTo(GRACE.minusMinutes(1));
    }

    @Test
    void retiredServerLeavesNoteForAbsentClient() throws IOException {
        report(Duration.ZERO, GRACE);
        keeper.onExit();
        assertThat(left()).isEqualTo(GRACE);
    }

    @Test
    void retiredServerRemovesNoteIfNoClientIsAbsent() throws IOException {
        report(Duration.ZERO, Duration.ZERO);
        keeper.onExit();
        assertThat(left()).isZero();
    }

    @Test
    void noteOfNextRestartOutlastsLateCheckAndExit() throws IOException {
        report(Duration.ZERO, Duration.ZERO);
        keeper.onRestart();
        report(NoteKeeper.SETTLING, Duration.ZERO);
        keeper.onExit();
        assertThat(left()).isEqualTo(GRACE.minus(NoteKeeper.SETTLING));
    }
}
