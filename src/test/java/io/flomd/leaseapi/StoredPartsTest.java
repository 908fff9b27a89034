package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.admin.api.ApiServer;
import io.flomd.admin.api.ApiServer.Answer;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks what a client can do with its request for several locks that was stored as single locks at table level 3. */
class StoredPartsTest {
    /** The number of the first part of request 7. */
    private static final long PART = Long.MAX_VALUE - (1L << 53) + 1 + 7 * 64;

    private final ApiServer server = new ApiServer();
    private final String anna = UUID.randomUUID().toString();
    private final String ben = UUID.randomUUID().toString();
    private String tokenOfFirstPart;

    @BeforeEach
    void holdOnePartAndWaitForAnother() {
        put(ben, 1, "resource=/b");
        tokenOfFirstPart = put(anna, PART, "resource=/a").body().get("token").asString();
        assertThat(put(anna, PART + 1, "resource=/b&wait=1h&poll=0").status()).isEqualTo(202);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void listsPartsUnderTheNumberOfTheirRequest() {
        put(anna, Long.MAX_VALUE, "resource=/c");

        assertThat(server.askLease(anna, "GET", "", "").body().get("locks").findValuesAsString("number"))
                .containsExactly("7", "7", Long.toString(Long.MAX_VALUE));
    }

    @Test
    void releasesAllPartsWithTheirRequest() {
        assertThat(server.askLease(anna, "DELETE", "/locks/7", "").body().toString())
                .isEqualTo("{\"state\":\"free\"}");

        assertThat(server.askLease(anna, "GET", "", "").body().get("locks")).isEmpty();
        assertThat(put(ben, 2, "resource=/a").status()).isEqualTo(200);
    }

    @Test
    void reportsRevokedPartAsLossOfItsRequest() {
        server.askAsOperator("DELETE", "/api/v1/locks/" + tokenOfFirstPart + "?reason=urgent");

        assertThat(server.askLease(anna, "PUT", "", "")
                        .body()
                        .at("/lost/0/number")
                        .asLong())
                .isEqualTo(7);
        assertThat(server.askLease(anna, "DELETE", "/locks/7", "").body().toString())
                .isEqualTo("{\"state\":\"free\",\"lost\":\"revoked\"}");
    }

    @Test
    void refusesRepeatedRequestInsteadOfLettingItWaitForItsOwnParts() {
        Answer repeated = put(anna, 7, "resource=/a&resource=/b&wait=1h");

        assertThat(repeated.status()).isEqualTo(409);
        assertThat(repeated.body().get("detail").asString()).contains("cannot be repeated; release it");
    }

    private Answer put(String secret, long number, String form) {
        return server.askLease(secret, "PUT", "/locks/" + number, "ttl=1h&" + form);
    }
}
