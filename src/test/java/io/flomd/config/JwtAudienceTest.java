package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.testing.TestKeys;
import io.flomd.web.credential.CredentialFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

class JwtAudienceTest {
    private static final String JWT = "spring.security.oauth2.resourceserver.jwt.";

    @Test
    void startsWithIdentityProviderOnlyIfAnAudienceIsSet(@TempDir Path folder) throws IOException {
        String key = Base64.getEncoder().encodeToString(TestKeys.RSA.getPublic().getEncoded());
        Path file = Files.writeString(
                folder.resolve("key.pem"), "-----BEGIN PUBLIC KEY-----\n" + key + "\n-----END PUBLIC KEY-----\n");
        String provider = "--" + JWT + "public-key-location=file:" + file;

        assertThatThrownBy(() -> StartTest.start(provider).close())
                .hasStackTraceContaining(JWT + "audiences is missing");
        try (ConfigurableApplicationContext context = StartTest.start(provider, "--" + JWT + "audiences=flomd")) {
            assertThat(context.getBean(CredentialFilter.class).provider()).isNotNull();
        }
    }
}
