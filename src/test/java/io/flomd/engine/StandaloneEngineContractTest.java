package io.flomd.engine;

import io.flomd.table.LockTable;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;

/** Runs the engine contract against the standalone engine. */
class StandaloneEngineContractTest extends LockEngineContract {
    @Override
    protected LockEngine startEngine() {
        return new StandaloneEngine(
                new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 10), TableZone.UTC, 1),
                EngineClock.WALL,
                new DeadlineTimer(EngineClock.WALL),
                7,
                (command, effects) -> {},
                (where, cause) -> {});
    }
}
