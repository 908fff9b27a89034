package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.web.ApiProblem;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the responses for a lease whose status the node cannot confirm. */
class LeaseResponsesTest {
    private static final LeaseReply UNKNOWN =
            new LeaseReply(new LeaseKey(32, 1).session(), 0, LeaseStatus.UNKNOWN, null, null, 0);

    @Test
    void returnsErrorWhenServerCannotTellWhetherLeaseRequestWasApplied() {
        Stream<Consumer<LeaseReply>> answers = Stream.of(
                reply -> LeaseResponses.lease(reply, null, List.of(), null),
                LeaseResponses::ended,
                LeaseResponses::released,
                reply -> {
                    AcquireRequest wanted = new AcquireRequest(ResourceName.of("/a"), LockMode.EX, 1, true, true, 0);
                    throw LeaseResponses.failed(reply, wanted, null, null);
                });
        assertThat(answers).allSatisfy(answer -> {
            ApiProblem problem = catchThrowableOfType(ApiProblem.class, () -> answer.accept(UNKNOWN));
            assertThat(problem.body().type()).isEqualTo("urn:flomd:problem:not-confirmed");
        });
    }
}
