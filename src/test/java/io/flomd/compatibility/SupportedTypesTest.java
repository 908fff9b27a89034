package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.FlomClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each public type of the client library is either listed as supported, or marked as internal. */
class SupportedTypesTest {
    @Test
    void clientDocumentationListsAllPublicJavaTypesExceptInternalOnes() throws Exception {
        Set<String> listed = SupportedTypes.namesIn("client.md");
        List<Class<?>> types = SupportedTypes.publicTypes(SupportedTypes.CLIENT_PACKAGES);
        assertThat(types).contains(FlomClient.class).allSatisfy(type -> {
            String source =
                    Files.readString(Path.of("src/main/java", type.getName().replace('.', '/') + ".java"));
            assertThat(listed.contains(type.getSimpleName()))
                    .as("%s is listed in client.md unless its Javadoc marks it as internal", type)
                    .isNotEqualTo(source.contains("<b>Internal:</b>"));
        });
    }

    @Test
    void everyListedTypeExists() throws Exception {
        assertThat(SupportedTypes.all())
                .extracting(Class::getSimpleName)
                .containsAll(SupportedTypes.namesIn("client.md"))
                .containsAll(SupportedTypes.namesIn("spring-reference.md"));
    }
}
