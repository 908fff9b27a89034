package io.flomd.config;

import io.flomd.config.settings.FlomProperties;
import io.flomd.restart.Place;
import io.flomd.restart.RestartNotes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;

/** Leaves this server's {@link RestartNotes} when it stops, and removes them when it is back. Thread-safe. */
final class RestartAnnouncer implements ApplicationListener<ApplicationReadyEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(RestartAnnouncer.class);

    private final RestartNotes notes = RestartNotes.ofHost(Path.of(System.getProperty("java.io.tmpdir", "/tmp")));
    private final FlomProperties.Daemon daemon;
    private final boolean isDiscoverable;
    private final Duration grace;
    private boolean isStopping;

    /** @param grace zero if the server promises nothing */
    RestartAnnouncer(FlomProperties.Daemon daemon, boolean isDiscoverable, Duration grace) {
        this.daemon = daemon;
        this.isDiscoverable = isDiscoverable;
        this.grace = grace;
    }

    @Override
    public synchronized void onApplicationEvent(ApplicationReadyEvent ready) {
        if (!isStopping && !ProcessSettings.isStartedByFlom()) {
            notes.remove(places());
        }
    }

    /** Claims the server's places for the grace time, counted from now. */
    synchronized void announce() {
        isStopping = true;
        if (grace.isZero()) {
            return;
        }
        try {
            notes.leave(places(), grace);
        } catch (IOException e) {
            LOG.warn(
                    "cannot leave a restart note, so flom may start a temporary server in this one's place unless"
                            + " flom.conf has Lifespan=0: {}",
                    e.toString());
        }
    }

    private List<Place> places() {
        List<Place> places = new ArrayList<>();
        if (daemon.unicastPort() != 0) {
            places.add(Place.ofPort(daemon.unicastPort()));
        }
        if (!daemon.socketName().isEmpty()) {
            places.add(Place.ofSocket(Path.of(daemon.socketName())));
        }
        if (isDiscoverable && !daemon.multicastAddress().isEmpty()) {
            places.add(Place.ofGroup(daemon.multicastAddress(), daemon.multicastPort()));
        }
        return places;
    }
}
