package io.flomd.architecture.tangled.cli;

import io.flomd.architecture.tangled.cli.options.Option;
import io.flomd.architecture.tangled.client.failover.Failover;

/** Forms a cycle with its subpackage. */
public record Command(Option option) {
    /** Violation: the command uses a layer of the client. */
    public Failover failover() {
        return new Failover();
    }
}
