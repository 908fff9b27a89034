package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.FlomClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each public type of the client library is either listed as supported, or marked as internal. */
class SupportedTypesTest {
    @Test
    void clientDocumentationListsAllPublicJavaTypesExceptInternalOnes() throws Exception {
        String page = Files.readString(Path.of("src/docs/client.md"));
        String section = page.substring(page.indexOf("## Supported types"));
        String table = section.substring(section.indexOf("\n|"), section.indexOf("\n\n", section.indexOf("\n|")));
        List<Class<?>> types = PublicApi.types(Today.classes(), FlomClient.class.getClassLoader()).stream()
                .filter(type -> type.getDeclaringClass() == null)
                .filter(type -> !type.getPackageName().matches(".*\\.(spring|embedded)"))
                .toList();
        assertThat(types).contains(FlomClient.class).allSatisfy(type -> {
            String source =
                    Files.readString(Path.of("src/main/java", type.getName().replace('.', '/') + ".java"));
            assertThat(table.contains("`" + type.getSimpleName() + "`"))
                    .as("%s is listed in client.md unless its Javadoc marks it as internal", type)
                    .isNotEqualTo(source.contains("<b>Internal:</b>"));
        });
    }
}
