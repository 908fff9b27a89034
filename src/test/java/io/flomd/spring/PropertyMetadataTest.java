package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject.Kind;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.configurationprocessor.ConfigurationMetadataAnnotationProcessor;

/** Checks that the metadata file, which IDEs use to complete properties, matches {@link FlomClientProperties}. */
class PropertyMetadataTest {
    private static final Path SOURCE = Path.of("src/main/java/io/flomd/spring/FlomClientProperties.java");
    private static final Path METADATA =
            Path.of("src/libraries/starter/resources/META-INF/spring-configuration-metadata.json");
    private static final String ANNOTATION =
            "@org.springframework.boot.context.properties.ConfigurationProperties(\"flom.client\")\n";

    @Test
    void metadataFileMatchesConfigurationProperties(@TempDir Path classes) throws IOException {
        String record = "public record FlomClientProperties(";
        String source = Files.readString(SOURCE);
        assertThat(source).contains(record);
        JavaCompiler compiler = Objects.requireNonNull(ToolProvider.getSystemJavaCompiler());
        JavaCompiler.CompilationTask task = compiler.getTask(
                null,
                null,
                null,
                List.of("-d", classes.toString()),
                null,
                List.of(new Source(source.replace(record, ANNOTATION + record))));
        task.setProcessors(List.of(new ConfigurationMetadataAnnotationProcessor()));
        assertThat(task.call()).isTrue();
        GoldenFiles.check(
                METADATA, Files.readString(classes.resolve("META-INF/spring-configuration-metadata.json")) + "\n");
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String text) {
            super(URI.create("string:///io/flomd/spring/FlomClientProperties.java"), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
