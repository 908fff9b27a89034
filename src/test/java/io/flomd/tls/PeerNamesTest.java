package io.flomd.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerNamesTest {
    @ParameterizedTest
    @CsvSource({
        "web1.example.com, true",
        "192.0.2.8, true",
        "2001:db8:0:0:0:0:0:1, true",
        "*.example.org, true",
        "LOCKS.example.com, false",
        "*.example.com, false",
        "192.0.2.7, false",
        "ops@example.com, false",
        "spiffe://example.com/locks, false"
    })
    void isForOtherHostsOnlyIfItListsHostsAndNoneMatches(String name, boolean expected) {
        for (String host : List.of("locks.example.com", "locks.example.com.")) {
            assertThat(new PeerNames("machine", List.of(name)).isForOtherHosts(host, "192.0.2.7"))
                    .isEqualTo(expected);
        }
    }
}
