package io.flomd.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;

import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.HashSet;
import java.util.Set;

/**
 * Forbids waiting on a monitor, and any other blocking call in a synchronized method. Before JDK 24, both pin a virtual
 * thread to its carrier thread. Once all carrier threads are pinned, no virtual thread can run.
 */
final class MonitorRule {
    /** Methods that wait on a monitor or notify its waiters. */
    private static final Set<String> OF_MONITORS = Set.of(
            "java.lang.Object.wait",
            "java.lang.Object.notify",
            "java.lang.Object.notifyAll",
            "java.util.concurrent.TimeUnit.timedWait",
            "java.util.concurrent.TimeUnit.timedJoin",
            "java.lang.Thread.join");

    /** Other blocking methods. */
    private static final Set<String> WAITING = Set.of(
            "java.util.concurrent.locks.Lock.lock",
            "java.util.concurrent.locks.ReentrantLock.lock",
            "java.util.concurrent.locks.Condition.await",
            "java.util.concurrent.locks.Condition.awaitNanos",
            "java.util.concurrent.CountDownLatch.await",
            "java.nio.channels.Selector.select");

    private final String packageOfClient;

    MonitorRule(String packageOfClient) {
        this.packageOfClient = packageOfClient;
    }

    ArchRule rule() {
        return methods()
                .that()
                .areDeclaredInClassesThat()
                .resideInAPackage(packageOfClient)
                .should(new ArchCondition<JavaMethod>("not wait inside a monitor") {
                    @Override
                    public void check(JavaMethod method, ConditionEvents events) {
                        boolean isSynchronized = method.getModifiers().contains(JavaModifier.SYNCHRONIZED);
                        if (calls(method, OF_MONITORS, new HashSet<>(), false)
                                || (isSynchronized && calls(method, WAITING, new HashSet<>(), true))) {
                            events.add(SimpleConditionEvent.violated(
                                    method, method.getFullName() + " waits inside a monitor"));
                        }
                    }
                })
                .allowEmptyShould(true);
    }

    private static boolean calls(
            JavaCodeUnit unit, Set<String> forbidden, Set<JavaCodeUnit> seen, boolean alsoFarther) {
        if (!seen.add(unit)) {
            return false;
        }
        for (JavaMethodCall call : unit.getMethodCallsFromSelf()) {
            if (forbidden.contains(call.getTargetOwner().getName() + "." + call.getName())) {
                return true;
            }
            if (alsoFarther
                    && call.getTarget().resolveMember().stream()
                            .anyMatch(called -> calls(called, forbidden, seen, true))) {
                return true;
            }
        }
        return false;
    }
}
