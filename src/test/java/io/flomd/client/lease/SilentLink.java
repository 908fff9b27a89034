package io.flomd.client.lease;

import io.flomd.wire.FlomMessage;

/** A connection that drops every message. */
final class SilentLink extends LeaseLink {
    @Override
    void send(LeaseLink.Message message) {}

    @Override
    void send(FlomMessage message) {}

    @Override
    void close(boolean isFinished) {}
}
