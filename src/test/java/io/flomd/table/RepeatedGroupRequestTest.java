package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what happens when a client resends a request that belongs to a group while the original request, sent through a
 * server that has failed, is still queued.
 */
class RepeatedGroupRequestTest {
    private static final SessionId HOLDER = new SessionId(0, 1);
    private static final SessionId WAITER = new SessionId(1, 1);
    private static final SessionId ARRIVING = new SessionId(2, 1);
    private static final long NOW_MICROS = 1_700_000_000_000_000L;

    private final SessionCommands commands = new SessionCommands();
    private final LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);

    /**
     * The parameter {@code millis} says how much older the resent request appears to be than the request that is
     * already queued.
     */
    @ParameterizedTest
    @CsvSource({
        "deploy[1], deploy[1], , 1, true",
        "deploy[1], deploy[1], , 1000, true",
        "deploy[1], deploy[1], , 1001, false",
        "deploy[1], deploy[1], hotfix, 1, false",
        "deploy[1], deploy[2], , 1, false",
        "deploy[1], deploy[2], , 0, true",
        ", , , 1, false",
    })
    void resentRequestDoesNotReplaceNewerWaiterWithSameGroupName(
            @Nullable String waiter, @Nullable String arriving, @Nullable String reason, int millis, boolean stays) {
        open(HOLDER, null);
        open(WAITER, waiter);
        open(ARRIVING, arriving);
        acquire(HOLDER, AcquireOptions.NONE);
        acquire(WAITER, new AcquireOptions(0, "main", null, null, false));
        assertThat(acquire(ARRIVING, new AcquireOptions(0, "main", null, reason, false, millis)))
                .filteredOn(LockEffect.Refused.class::isInstance)
                .map(LockEffect.Refused.class::cast)
                .singleElement()
                .returns(Refusal.REPLACED, LockEffect.Refused::refusal)
                .returns(stays ? WAITER : ARRIVING, LockEffect.Refused::session);
    }

    private void open(SessionId session, @Nullable String process) {
        SessionInfo info = new SessionInfo("tcp", "client " + session, null, null, process, NOW_MICROS);
        table.apply(new LockCommand.OpenSession(session, NOW_MICROS, info));
    }

    private List<LockEffect> acquire(SessionId session, AcquireOptions options) {
        AcquireRequest request = new AcquireRequest(ResourceName.of("a"), LockMode.EX, 0, true, true, 0);
        return table.apply(commands.acquire(session, NOW_MICROS, request.with(options)));
    }
}
