package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of server addresses. */
class ServerAddressTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "locks | locks:1",
                "locks:2 | locks:2",
                "192.0.2.1 | 192.0.2.1:1",
                "2001:db8::1 | [2001:db8::1]:1",
                "::1 | [::1]:1",
                "[2001:db8::1] | [2001:db8::1]:1",
                "[2001:db8::1]:2 | [2001:db8::1]:2",
                "locks: | [locks:]:1",
                "locks:x | [locks:x]:1",
                "locks:123456 | [locks:123456]:1",
                "a,b:2, [::1]:3 | a:1,b:2,[::1]:3",
                "a,,b | a:1,:1,b:1"
            })
    void parsesCommaSeparatedHostsWithOptionalPorts(String text, String meaning) {
        assertThat(ServerAddress.tcp(text, 1)).hasToString(meaning);
    }
}
