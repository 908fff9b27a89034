package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that the table of failures in guarantees.md and the matrix agree. */
class FailureTableTest {
    @Test
    void coversEveryCellAndAsksForFencingOnlyWhereReasonIsListed() throws IOException {
        FailureTable table = new FailureTable();
        for (Cell cell : Cell.all()) {
            for (Client client : Client.values()) {
                assertThat(table.promise(cell, client).needsFencing())
                        .as("%s needs fencing in %s", client, cell.name())
                        .isEqualTo(Exemptions.fencing(cell, client).isPresent());
            }
        }
    }
}
