package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.table.model.AcquireOptions;
import org.junit.jupiter.api.Test;

class LockRequestTest {
    private static final LockRequest PLAIN = LockRequest.of("red.green");

    @Test
    void exposesOptionsInGettersEqualsAndToString() {
        LockRequest request =
                PLAIN.withPriority(9).withGroup("deploy").withElement("green").withReason("hotfix");
        assertThat(request.priority()).isEqualTo(9);
        assertThat(request.group()).isEqualTo("deploy");
        assertThat(request.element()).isEqualTo("green");
        assertThat(request.reason()).isEqualTo("hotfix");
        assertThat(request)
                .hasToString("request for resource 'red.green', priority 9, group 'deploy', element 'green',"
                        + " reason 'hotfix'")
                .isEqualTo(PLAIN.withReason("hotfix")
                        .withElement("green")
                        .withGroup("deploy")
                        .withPriority(9))
                .isNotEqualTo(request.withPriority(8))
                .isNotEqualTo(PLAIN);
    }

    @Test
    void limitsPriorityAndLengthOfGroupAndReasonAsLockTableDoes() {
        assertThat(LockRequest.MAX_PRIORITY).isEqualTo(AcquireOptions.MAX_PRIORITY);
        assertThat(LockRequest.MAX_GROUP_LENGTH).isEqualTo(AcquireOptions.MAX_LABEL_LENGTH);
        assertThat(LockRequest.MAX_REASON_LENGTH).isEqualTo(AcquireOptions.MAX_REASON_LENGTH);
        String group = "x".repeat(LockRequest.MAX_GROUP_LENGTH);
        assertThat(PLAIN.withGroup(group).group()).isEqualTo(group);
        assertRefused(() -> PLAIN.withGroup(group + "x"), "must have 1 to 100 characters");
        assertRefused(() -> PLAIN.withGroup(""), "group '' must have 1 to 100 characters");
        assertRefused(() -> PLAIN.withPriority(10), "priority 10 is not between 0 and 9");
        assertRefused(() -> PLAIN.withPriority(-1), "priority -1 is not between 0 and 9");
        String reason = "x".repeat(LockRequest.MAX_REASON_LENGTH);
        assertThat(PLAIN.withReason(reason).reason()).isEqualTo(reason);
        assertThat(PLAIN.withReason(reason + "x").reason()).isEqualTo(reason);
    }

    @Test
    void rejectsElementThatIsNotInResourceSet() {
        assertRefused(() -> PLAIN.withElement("blue"), "resource 'red.green' has no element 'blue'");
        assertRefused(
                () -> LockRequest.ofText("red").withElement("red"),
                "the resource must be a set that contains the element");
        assertRefused(() -> PLAIN.withQuantity(2).withElement("red"), "quantity 2 is not allowed");
        assertRefused(() -> PLAIN.withElement("red").withQuantity(2), "quantity 2 is not allowed");
    }

    private static void assertRefused(Runnable request, String why) {
        assertThatThrownBy(request::run)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}
