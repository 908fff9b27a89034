package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class AotSelectionTest {
    @ParameterizedTest
    @CsvSource({
        "flom.daemon.unicast-port, 1, true",
        "logging.level.io.flomd, debug, true",
        "server.port, 9090, true",
        "server.ssl.bundle, web, true",
        "spring.lifecycle.timeout-per-shutdown-phase, 1m, true",
        "server.forward-headers-strategy, none, true",
        "server.forward-headers-strategy, framework, false",
        "management.server.port, 9090, false",
        "management.endpoints.web.exposure.include[0], health, false",
        "spring.security.oauth2.resourceserver.jwt.issuer-uri, https://example.com, false",
        "spring.main.webApplicationType, none, false",
        "spring.aot.enabled, false, false",
        "spring.config.location, optional:file:/nowhere/, false"
    })
    void disablesAotWhenSettingCouldChangeWhichBeansAreCreated(String key, String value, boolean expected) {
        assertThat(allowsAot(new MapPropertySource("arguments", Map.of(key, value))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"SERVER_PORT, true", "PATH, true", "MANAGEMENT_SERVER_PORT, false", "SPRING_PROFILES_ACTIVE, false"})
    void disablesAotWhenIncompatibleEnvironmentVariableIsSet(String variable, boolean expected) {
        assertThat(allowsAot(new SystemEnvironmentPropertySource("systemEnvironment", Map.of(variable, "1"))))
                .isEqualTo(expected);
    }

    @Test
    void noBeanIsConditionalOnAFlomSetting() {
        Stream<String> conditional = new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackagesOf(FlomConfiguration.class)
                        .stream()
                        .flatMap(AotSelectionTest::conditionalParts);

        // The only conditional bean is httpEventLoops. It depends on spring.main.web-application-type, and setting that
        // property turns off the beans that were generated ahead of time.
        assertThat(conditional).containsExactly("httpEventLoops");
    }

    private static Stream<String> conditionalParts(JavaClass type) {
        return Stream.concat(Stream.of(type), type.getMethods().stream())
                .filter(part -> part.isMetaAnnotatedWith(Conditional.class))
                .map(part -> part.getName());
    }

    private static boolean allowsAot(PropertySource<?> settings) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        environment.getPropertySources().addFirst(settings);
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return AotSelection.allowsAot(environment);
    }
}
