package io.flomd.cluster;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockEngineContract;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import org.junit.jupiter.api.Tag;

/** Runs the contract tests that every lock engine must pass against the replicated engine. */
@Tag("slow")
class ReplicatedEngineContractTest extends LockEngineContract {
    @Override
    protected LockEngine startEngine() {
        return SingleNode.start(
                LockLimits.INITIAL.with(TableLimit.LEASES, 10),
                TableZone.UTC,
                EngineClock.WALL,
                (command, effects) -> {},
                (where, cause) -> {
                    throw new AssertionError(where, cause);
                });
    }
}
