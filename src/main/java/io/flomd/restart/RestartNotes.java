package io.flomd.restart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes the notes that say which {@linkplain Place places} belong to a restarting server.
 *
 * <p>A note is an empty file whose name says everything. No note is ever opened, so neither a umask nor a strange file
 * in a shared directory can hinder a reader. Any local user can leave one, just as any can occupy the port. The times
 * are those of the wall clock, because a note may have to outlast a reboot.
 *
 * <p>A note names the network namespace of its server, so that a server in another one does not remove it. It applies
 * in all namespaces, because a reboot can change their numbers.
 *
 * @param directories where notes are looked for. They are written to the first one that is writable
 * @param wallMillis gives the milliseconds since the epoch
 */
public record RestartNotes(List<Path> directories, LongSupplier wallMillis) {
    /** The systemd unit creates this directory, because other users cannot see its temporary one. */
    private static final Path SERVICE_DIRECTORY = Path.of("/var/lib/flomd-restart");

    /** The highest value of {@code flom.cluster.restart-grace}. */
    private static final Duration MAX_GRACE = Duration.ofHours(24);

    private static final String PREFIX = "flomd-restart.";
    private static final Pattern NAME =
            Pattern.compile(Pattern.quote(PREFIX) + "(net[0-9]*-)?([a-z0-9-]+)\\.([0-9]{1,15})\\.([0-9]{1,15})");

    /**
     * The note for one place.
     *
     * @param network the prefix that names the server's network namespace; empty for a socket
     * @param leftMillis how much longer the note applies, which is at most its grace time; 0 if it does not
     */
    public record Note(Path file, String network, Place place, long leftMillis) {}

    public static RestartNotes ofHost(Path tempDirectory) {
        return new RestartNotes(List.of(SERVICE_DIRECTORY, tempDirectory), System::currentTimeMillis);
    }

    /** Returns the notes that apply to any of these places now. */
    public List<Note> find(List<Place> places) {
        return all().stream()
                .filter(note -> note.leftMillis > 0 && places.contains(note.place))
                .toList();
    }

    /** Leaves a note for each place, and only then removes the earlier ones. */
    public void leave(List<Place> places, Duration grace) throws IOException {
        Path directory = directories.stream()
                .filter(Files::isWritable)
                .findFirst()
                .orElseThrow(() -> new IOException("none of " + directories + " is writable"));
        List<Path> earlier = new ArrayList<>(removable(places));
        for (Place place : places) {
            Path file = directory.resolve(
                    PREFIX + network(place) + place.name() + "." + wallMillis.getAsLong() + "." + grace.toMillis());
            if (!earlier.remove(file)) {
                Files.createFile(file);
            }
        }
        earlier.forEach(RestartNotes::delete);
    }

    /** Removes the notes of this network namespace for these places, and all that no longer apply. */
    public void remove(List<Place> places) {
        removable(places).forEach(RestartNotes::delete);
    }

    private List<Path> removable(List<Place> places) {
        return all().stream()
                .filter(note -> note.leftMillis == 0
                        || (places.contains(note.place) && note.network.equals(network(note.place))))
                .map(Note::file)
                .toList();
    }

    private static String network(Place place) {
        if (!place.isPerNetwork()) {
            return "";
        }
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/net"))
                            .toString()
                            .replaceAll("\\W", "") + "-";
        } catch (IOException noNamespaces) {
            return "net-";
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException ofAnotherUser) {
            // Such a note expires by itself.
        }
    }

    private List<Note> all() {
        List<Note> notes = new ArrayList<>();
        for (Path directory : directories) {
            for (String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
                Matcher parts = NAME.matcher(name);
                if (parts.matches() && Files.isRegularFile(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                    long left = leftMillis(Long.parseLong(parts.group(3)), Long.parseLong(parts.group(4)));
                    String network = Objects.requireNonNullElse(parts.group(1), "");
                    notes.add(new Note(directory.resolve(name), network, new Place(parts.group(2)), left));
                }
            }
        }
        return notes;
    }

    /** A note from the near future applies, because the clock is often corrected during a boot. */
    private long leftMillis(long writtenMillis, long graceMillis) {
        long ageMillis = wallMillis.getAsLong() - writtenMillis;
        boolean applies = graceMillis <= MAX_GRACE.toMillis() && Math.abs(ageMillis) < graceMillis;
        return applies ? graceMillis - Math.max(0, ageMillis) : 0;
    }
}
