package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.config.settings.Bound;
import io.flomd.config.settings.EffectiveLimits;
import io.flomd.config.settings.EffectiveLimits.Heap;
import io.flomd.config.settings.LockingProperties;
import io.flomd.config.settings.ServerProperties;
import io.flomd.table.CommandCodec;
import io.flomd.table.LockTable;
import io.flomd.table.WholeTable;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks that every table limit is carried from its setting into the lock table, the Raft log and snapshots. */
class TableLimitPropagationTest {
    private static final long NUMBER = 1 << 10;
    private static final String TABLE = "--flom.locking.max-table-bytes=";

    @ParameterizedTest
    @EnumSource
    void eachSettingChangesOnlyItsOwnLockTableLimit(TableLimit limit) {
        long number = limit == TableLimit.PATH_LEVELS ? limit.max() : NUMBER;
        // Other limits are derived from max-table-bytes, so use the same value of that setting for the actual and the
        // expected limits.
        String bytes = TABLE + (limit == TableLimit.TABLE_BYTES ? number : 1 << 30);
        String argument = "--flom.locking." + limit.key() + "=" + number;
        assertThat(argument.equals(bytes) ? limits(argument) : limits(bytes, argument))
                .isEqualTo(limits(bytes).with(limit, number));
    }

    @ParameterizedTest
    @EnumSource
    void preservesEveryLockTableLimitSettingInCommandsAndSnapshots(TableLimit limit) {
        LockLimits limits = LockLimits.INITIAL.with(limit, 17);
        LockCommand command = new LockCommand.Configure(1, 2, limits, TableZone.UTC);
        assertThat(CommandCodec.read(CommandCodec.write(command))).isEqualTo(command);
        LockTable restored = WholeTable.restore(WholeTable.snapshot(new LockTable(limits, TableZone.UTC, 1)));
        assertThat(restored.hasSettings(limits, TableZone.UTC)).isTrue();
    }

    private static LockLimits limits(String... arguments) {
        Heap heap = new Heap(1L << 30, 1L << 29, "old");
        try (ConfigurableApplicationContext context = Bound.run(arguments)) {
            return EffectiveLimits.of(
                            heap,
                            Long.MAX_VALUE,
                            context.getBean(LockingProperties.class),
                            context.getBean(ServerProperties.class),
                            1)
                    .lockLimits();
        }
    }
}
