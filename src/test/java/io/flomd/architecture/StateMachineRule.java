package io.flomd.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.lang.ArchRule;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Keeps clocks, randomness, threads and sockets out of the client's state machines, so that they can be simulated. */
final class StateMachineRule {
    private static final String MACHINES =
            "Failover|AddressOrder|Candidates|OutageLimit|Patience|ReleaseWait|Trust|ConnectionSession|PendingAnswers|SessionClock"
                    + "|AbandonedLeases|LeaseSession|LeaseValidity|LeaseLinks?|SessionRequests|LeaseRequest|LeaseLockMachine";

    private static final Pattern IMPURE = Pattern.compile("java\\.(lang\\.(System|Thread)|net\\..*|nio\\.channels\\..*"
            + "|time\\.(Clock|Instant)|util\\.(Random|UUID|Timer|concurrent\\.(?!TimeUnit).*))");

    private StateMachineRule() {}

    static ArchRule of(String base) {
        return noClasses()
                .that()
                .haveNameMatching(Pattern.quote(base) + "\\.client\\.\\w+\\.(" + MACHINES + ")(\\$.*)?")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "it leads to a clock, randomness, a thread or a socket",
                        (JavaAccess<?> access) -> isImpure(access, base, new HashSet<>())));
    }

    /** Follows the calls through the project's own methods. */
    private static boolean isImpure(JavaAccess<?> access, String base, Set<JavaCodeUnit> visited) {
        String owner = access.getTargetOwner().getName();
        if (!owner.startsWith(base)) {
            return IMPURE.matcher(owner).matches() && !access.getName().equals("arraycopy");
        }
        return access.getTarget().resolveMember().orElse(null) instanceof JavaCodeUnit called
                && visited.add(called)
                && called.getAccessesFromSelf().stream().anyMatch(next -> isImpure(next, base, visited));
    }
}
