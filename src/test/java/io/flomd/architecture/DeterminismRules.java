package io.flomd.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitCallTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TimeZone;
import java.util.Timer;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/** Rules that keep the lock table deterministic, so that every replica computes the same state from the same log. */
final class DeterminismRules {
    private static final String WHY = "every replica must compute the same result from the same log";

    private static final Set<String> ITERATIONS_OF_A_MAP =
            Set.of("values", "keySet", "entrySet", "forEach", "replaceAll", "toString");

    private static final String[] PLAIN_JDK = {
        "java.lang",
        "java.lang.invoke",
        "java.lang.runtime",
        "java.math",
        "java.util",
        "java.util.function",
        "java.util.zip",
        "java.nio.charset",
        "java.security",
        "java.time",
        "java.time.temporal",
        "org.jspecify.annotations"
    };

    /**
     * The classes outside the lock table that must also be deterministic, because every node derives their state from
     * the replicated log.
     */
    private static final Set<String> CLUSTER_TABLE = Set.of("ClusterState", "KnownNode", "EntryCodec");

    private final String[] pure;
    private final DescribedPredicate<JavaClass> replicated;

    /** @param base the parent of the packages that contain the lock table and its value types */
    DeterminismRules(String base) {
        this.pure = new String[] {base + ".table..", base + ".resource..", base + ".text.."};
        this.replicated = JavaClass.Predicates.resideInAnyPackage(pure)
                .or(DescribedPredicate.describe(
                        "belong to the table of a cluster",
                        type -> type.getPackageName().equals(base + ".cluster")
                                && CLUSTER_TABLE.contains(outermost(type))));
    }

    private static String outermost(JavaClass type) {
        return type.getEnclosingClass().map(DeterminismRules::outermost).orElse(type.getSimpleName());
    }

    Map<String, ArchRule> all() {
        Map<String, ArchRule> rules = new LinkedHashMap<>();
        rules.put("table uses nothing but the plain JDK", nothingButThePlainJdk());
        rules.put("table has no clock, time zone, chance, threads or unordered sets", noForbiddenTypes());
        rules.put("table asks nobody outside", noForbiddenCalls());
        rules.put("table does not iterate over hash maps", noIterationOverHashMaps());
        rules.put("table does not recurse", noRecursion());
        return rules;
    }

    private ArchRule nothingButThePlainJdk() {
        return classes()
                .that()
                .resideInAnyPackage(pure)
                // This class passes a byte array to a library as a stream. Another rule limits the libraries of text.
                .and()
                .doNotHaveFullyQualifiedName("io.flomd.text.TextFileDecoder")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        Stream.concat(Stream.of(pure), Stream.of(PLAIN_JDK)).toArray(String[]::new))
                .because("the lock table knows no IO, no thread and no framework");
    }

    private ArchRule noForbiddenTypes() {
        return noClasses()
                .that(replicated)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        Clock.class,
                        InstantSource.class,
                        Random.class,
                        SecureRandom.class,
                        SplittableRandom.class,
                        UUID.class,
                        Timer.class,
                        Thread.class,
                        Runtime.class,
                        Process.class,
                        HashSet.class,
                        Hashtable.class,
                        IdentityHashMap.class,
                        WeakHashMap.class,
                        ZoneId.class,
                        ZoneOffset.class,
                        TimeZone.class)
                .because(WHY);
    }

    private ArchRule noForbiddenCalls() {
        return noClasses()
                .that(replicated)
                .should()
                .callCodeUnitWhere(target(DescribedPredicate.describe(
                        "the answer depends on the machine or the moment", DeterminismRules::dependsOnTheOutside)))
                .because(WHY);
    }

    private static boolean dependsOnTheOutside(CodeUnitCallTarget call) {
        JavaClass owner = call.getOwner();
        String name = call.getName();
        boolean makesUnordered = owner.isEquivalentTo(Set.class) || owner.isEquivalentTo(Map.class);
        return (owner.getPackageName().startsWith("java.time") && name.equals("now"))
                || (owner.isEquivalentTo(System.class) && !name.equals("arraycopy"))
                || (owner.isEquivalentTo(Object.class) && name.equals("hashCode"))
                || name.equals("systemDefault")
                || ((owner.isEquivalentTo(Locale.class) || owner.isEquivalentTo(TimeZone.class))
                        && name.equals("getDefault"))
                // Also forbid the JDK's immutable sets and maps, because their iteration order differs from one process
                // to the next.
                || (makesUnordered
                        && (name.equals("of") || name.equals("ofEntries") || name.equals("copyOf"))
                        && !call.getRawParameterTypes().isEmpty());
    }

    /**
     * Forbids recursion, because the stack size depends on the machine and a client chooses how deeply a name is
     * nested.
     */
    private ArchRule noRecursion() {
        return methods()
                .that()
                .areDeclaredInClassesThat()
                .resideInAnyPackage(pure)
                .should(new ArchCondition<>("not call themselves") {
                    @Override
                    public void check(JavaMethod method, ConditionEvents events) {
                        for (JavaMethodCall call : method.getMethodCallsFromSelf()) {
                            boolean recurses = call.getTarget()
                                    .resolveMember()
                                    .filter(method::equals)
                                    .isPresent();
                            events.add(new SimpleConditionEvent(method, !recurses, call.getDescription()));
                        }
                    }
                })
                .because("a stack that overflows in the middle of a command leaves the table half changed")
                .allowEmptyShould(true);
    }

    /**
     * A class that creates a hash map must not iterate over any map, because the rule cannot tell which map is
     * iterated. A class that needs to iterate must use only linked or sorted maps.
     */
    private ArchRule noIterationOverHashMaps() {
        DescribedPredicate<JavaClass> makesHashMap = DescribedPredicate.describe(
                "make a HashMap",
                type -> type.getConstructorCallsFromSelf().stream()
                        .anyMatch(call -> call.getTargetOwner().isEquivalentTo(HashMap.class)));
        return noClasses()
                .that()
                .resideInAnyPackage(pure)
                .and(makesHashMap)
                .should()
                .callCodeUnitWhere(target(DescribedPredicate.describe(
                        "a map is iterated over",
                        call -> call.getOwner().isAssignableTo(Map.class)
                                && ITERATIONS_OF_A_MAP.contains(call.getName()))))
                .because(WHY)
                .allowEmptyShould(true);
    }
}
