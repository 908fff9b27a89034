package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which cells share a deployment. */
class PlanTest {
    private final List<Plan> plans = Plan.of(Cell.all());

    @Test
    void runsEveryCellOnceWithItsOwnServersAndFault() {
        assertThat(plans).flatMap(Plan::cells).containsExactlyInAnyOrderElementsOf(Cell.all());
        assertThat(plans)
                .allSatisfy(plan -> assertThat(plan.cells())
                        .allMatch(cell -> cell.layout() == plan.layout()
                                && cell.launch() == plan.launch()
                                && cell.fault() == plan.fault()));
    }

    @Test
    void sharesDeploymentBetweenRoutesAndHandovers() {
        assertThat(plans)
                .filteredOn(plan -> plan.fault() == Fault.LEADER_KILLED)
                .hasSize(1);
    }

    @Test
    void keepsOtherHoldersAwayFromJobsThatStartOrEnd() {
        assertThat(plans)
                .filteredOn(plan -> plan.has(Moment.STARTING) || plan.has(Moment.ENDING))
                .isNotEmpty()
                .allMatch(plan -> plan.cells().size() == 1);
    }

    @Test
    void givesEachClientOfDeploymentItsOwnLock() {
        for (Plan plan : plans) {
            assertThat(plan.cells().stream()
                            .flatMap(cell -> cell.clients().stream().map(cell::lock)))
                    .doesNotHaveDuplicates();
        }
    }
}
