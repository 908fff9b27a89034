package io.flomd.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.Discovery;
import io.flomd.client.Discovery.Answer;
import io.flomd.testing.Occurrences;
import io.flomd.wire.TableIdentity;
import io.flomd.wire.TableIdentity.Kind;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableClaimTest {
    private static final InetSocketAddress LISTENER = InetSocketAddress.createUnresolved("host", 1);

    private final List<String> drains = new ArrayList<>();
    private final Occurrences seen = new Occurrences();

    private TableClaim claim(String id, Kind kind) {
        return new TableClaim(() -> new TableIdentity(id, kind), () -> LISTENER, drains::add);
    }

    private static List<Answer> answers(TableClaim asker, List<TableClaim> group) {
        return group.stream()
                .filter(other -> other.listenerFor(asker.identity()) != null)
                .map(other ->
                        new Answer(new Discovery.Found(other.identity().id(), 1, null), null, other.identity(), "", 0))
                .toList();
    }

    private static void survey(TableClaim asker, TableClaim... group) {
        asker.onSurvey(asker.identity(), answers(asker, List.of(group)));
    }

    private TableClaim serving(String id) {
        TableClaim claim = claim(id, Kind.TEMPORARY);
        for (int round = 0; round < TableClaim.QUIET_ROUNDS; round++) {
            assertThat(claim.isServing()).isFalse();
            survey(claim, claim);
        }
        assertThat(claim.isServing()).isTrue();
        return claim;
    }

    /** Candidates start at any time, and any time passes between receiving answers and acting on them. */
    @Test
    void exactlyOneOfTenCandidatesServes() {
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed);
            List<TableClaim> group = new ArrayList<>();
            Map<TableClaim, List<Answer>> received = new HashMap<>();
            while (group.size() < 10 || group.stream().anyMatch(TableClaim::isUndecided)) {
                if (group.isEmpty() || (group.size() < 10 && random.nextInt(8) == 0)) {
                    group.add(claim(Long.toString(random.nextLong()), Kind.TEMPORARY));
                }
                TableClaim next = group.get(random.nextInt(group.size()));
                if (received.containsKey(next)) {
                    next.onSurvey(next.identity(), received.remove(next));
                } else if (next.isUndecided()) {
                    received.put(next, answers(next, group));
                    seen.noteIf(
                            received.size() > 1 && group.stream().noneMatch(TableClaim::isServing),
                            "overlapping surveys");
                }
            }
            assertThat(group)
                    .as("seed %d", seed)
                    .filteredOn(TableClaim::isServing)
                    .hasSize(1);
        }
        seen.require("overlapping surveys");
    }

    @Test
    void candidateThatCannotHearItselfNeverServes() {
        TableClaim deaf = claim("a", Kind.TEMPORARY);
        for (int round = 0; round < 2 * TableClaim.QUIET_ROUNDS; round++) {
            survey(deaf);
        }
        assertThat(deaf.isUndecided()).isTrue();
    }

    @Test
    void onlyOneOfTwoTemporaryServersGivesWayWhenTheirNetworksJoin() {
        TableClaim first = serving("a");
        TableClaim second = serving("b");
        survey(first, first, second);
        assertThat(drains).isEmpty();
        survey(second, first, second);
        assertThat(drains).hasSize(1);
    }

    @Test
    void permanentServerReportsOtherTablesUpToLimitAndStays() {
        TableClaim node = claim("z", Kind.CLUSTER);
        survey(
                node,
                IntStream.rangeClosed(0, TableClaim.MAX_REPORTED)
                        .mapToObj(i -> claim("s" + i, Kind.SINGLE))
                        .toArray(TableClaim[]::new));
        assertThat(node.otherTables()).hasSize(TableClaim.MAX_REPORTED).startsWith("s0:1");
        survey(node, claim("z", Kind.CLUSTER), claim("candidate", Kind.TEMPORARY));
        assertThat(node.otherTables()).isEmpty();
        assertThat(drains).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "live, false, test, false, 0",
        "live, true, test, false, 1",
        "live, false, test, true, 1",
        "live, false, LIVE, false, 1",
        "live, false, , false, 1",
        ", false, test, false, 1",
        ", false, , false, 1"
    })
    void otherTableIsAConflictUnlessBothRequireDifferentServiceNames(
            String own, boolean welcomes, String other, boolean otherWelcomes, long conflicts) {
        TableClaim claim =
                new TableClaim(() -> new TableIdentity("a", Kind.SINGLE, own, welcomes), () -> LISTENER, drains::add);
        survey(
                claim,
                new TableClaim(
                        () -> new TableIdentity("b", Kind.SINGLE, other, otherWelcomes), () -> LISTENER, drains::add));
        assertThat(claim.otherTables()).hasSize(1);
        assertThat(claim.conflicts()).isEqualTo(conflicts);
    }
}
