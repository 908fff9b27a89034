package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.admin.api.ApiServer;
import io.flomd.admin.api.ApiServer.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests cross-site requests from a browser on the service's own host, where no token is needed to acquire locks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrossSiteTest {
    private final ApiServer server = new ApiServer();

    @AfterAll
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /api/v1/lease, Origin, http://evil.example",
        "POST, /api/v1/lease, Origin, http://localhost:3000",
        "POST, /api/v1/lease, Origin, null",
        "POST, /api/v1/lease, Sec-Fetch-Site, cross-site",
        "GET, /api/v1/events, Origin, http://evil.example",
        "GET, /api/v1/sessions, Sec-Fetch-Site, cross-site",
        "GET, /api/v1/events, Sec-Fetch-Site, same-site",
    })
    void rejectsRequestFromPageOfAnotherSite(String method, String path, String header, String value) {
        Answer answer = server.ask(ApiServer.LOOPBACK, method, path, header, value);
        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.body().get("type").asString()).isEqualTo("urn:flomd:problem:cross-site");
        assertThat(server.seen).contains("cross site");
    }

    @Test
    void acceptsRequestsFromApiClientsAndWebConsole() {
        assertThat(post()).isEqualTo(201);
        assertThat(post("Origin", server.origin())).isEqualTo(201);
        assertThat(post("Origin", "https://locks.example", "Sec-Fetch-Site", "same-origin"))
                .as("a proxy has changed the host")
                .isEqualTo(201);
        assertThat(post("Origin", "http://locks.example", "Authorization", "Bearer " + ApiServer.CLIENT))
                .as("no page of another site can send a token")
                .isEqualTo(201);
    }

    @Test
    void allowsNavigationFromLinkOnAnotherSite() {
        Answer answer = server.ask(
                ApiServer.LOOPBACK,
                "GET",
                "/api/v1/sessions",
                "Sec-Fetch-Site",
                "cross-site",
                "Sec-Fetch-Mode",
                "navigate");
        assertThat(answer.status()).isEqualTo(200);
    }

    private int post(String... headers) {
        return server.ask(ApiServer.LOOPBACK, "POST", "/api/v1/lease", headers).status();
    }
}
