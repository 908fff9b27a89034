package io.flomd.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestartNotesTest {
    private static final List<Place> OWN = List.of(Place.ofPort(1));
    private static final List<Place> OTHER = List.of(Place.ofPort(11));
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final AtomicLong wallMillis = new AtomicLong(1_000_000);

    @TempDir
    private Path dir;

    private RestartNotes notes() {
        return new RestartNotes(List.of(dir.resolve("service"), dir), wallMillis::get);
    }

    private long leftMillis() {
        return notes().find(OWN).stream()
                .mapToLong(RestartNotes.Note::leftMillis)
                .sum();
    }

    private Path file(String times) {
        return dir.resolve("flomd-restart." + OWN.get(0).name() + "." + times);
    }

    @ParameterizedTest
    @CsvSource({"0, 60000", "59999, 1", "60000, 0", "-59999, 60000", "-60000, 0"})
    void appliesForAtMostTheGraceTime(long ageMillis, long expected) throws IOException {
        notes().leave(OWN, GRACE);
        wallMillis.addAndGet(ageMillis);
        assertThat(leftMillis()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1000})
    void laterNoteReplacesEarlierOne(long laterMillis) throws IOException {
        notes().leave(OWN, GRACE);
        wallMillis.addAndGet(laterMillis);
        notes().leave(OWN, GRACE);
        assertThat(leftMillis()).isEqualTo(GRACE.toMillis());
    }

    @Test
    void removesNotesOfOtherPlacesOnlyWhenTheyHaveExpired() throws IOException {
        notes().leave(OWN, GRACE);
        notes().leave(OTHER, GRACE);
        notes().remove(OWN);
        assertThat(notes().find(OWN)).isEmpty();
        assertThat(notes().find(OTHER)).hasSize(1);
        wallMillis.addAndGet(GRACE.toMillis());
        notes().remove(OWN);
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void noteOfAnotherNetworkNamespaceAppliesAndIsNotRemoved() throws IOException {
        Path note = Files.createFile(dir.resolve("flomd-restart.net1-tcp-1.1000000.60000"));
        notes().leave(OWN, GRACE);
        notes().remove(OWN);
        assertThat(notes().find(OWN)).extracting(RestartNotes.Note::file).containsExactly(note);
        assertThat(notes().find(OTHER)).isEmpty();
    }

    @Test
    void writesToFirstWritableDirectory() throws IOException {
        Path service = dir.resolve("service");
        assertThatIOException().isThrownBy(() -> new RestartNotes(List.of(service), wallMillis::get).leave(OWN, GRACE));
        Files.createDirectory(service);
        notes().leave(OWN, GRACE);
        assertThat(notes().find(OWN).get(0).file()).hasParentRaw(service);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "1000000", "1000000.x", "1000000.-1", "1000000.86400001", "1000000.99999999999999999999"})
    void ignoresGarbledNote(String times) throws IOException {
        Files.createFile(file(times));
        assertThat(notes().find(OWN)).isEmpty();
    }

    @Test
    void opensNoFile() throws Exception {
        Path fifo = file("1000000.1");
        assertThat(new ProcessBuilder("mkfifo", fifo.toString(), dir + "/service")
                        .start()
                        .waitFor())
                .isZero();
        Path huge = file("1000000.86400000");
        try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
            sparse.setLength(1L << 32);
        }
        Files.createSymbolicLink(file("1000000.2"), fifo);
        Files.createSymbolicLink(file("1000000.3"), huge);
        Files.createDirectory(file("1000000.4"));
        assertThat(notes().find(OWN)).extracting(RestartNotes.Note::file).containsExactly(huge);
    }

    @Test
    void spellingsOfAnAddressAreOnePlace() throws IOException {
        assertThat(Place.ofGroup("ff02::1", 1))
                .isEqualTo(Place.ofGroup("FF02:0::01", 1))
                .isNotIn(Place.ofGroup("ff02::2", 1), Place.ofGroup("ff02::1", 2));
        Files.createSymbolicLink(dir.resolve("folder"), Path.of("gone"));
        Files.createSymbolicLink(dir.resolve("alias"), dir.resolve("folder/socket"));
        Files.createSymbolicLink(dir.resolve("loop"), Path.of("loop"));
        assertThat(List.of("./gone//socket", "folder/socket", "alias"))
                .extracting(name -> Place.ofSocket(dir.resolve(name)))
                .containsOnly(Place.ofSocket(dir.resolve("gone/socket")))
                .doesNotContain(Place.ofSocket(dir.resolve("loop")));
    }
}
