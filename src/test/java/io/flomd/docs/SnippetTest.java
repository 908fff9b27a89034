package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.docs.DocPage.Block;
import io.flomd.docs.Marker.Kind;
import io.flomd.network.OtherBuilds;
import io.flomd.testing.Releases;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java snippets in the documentation against the project's classes. */
class SnippetTest {
    private static final String HEAD = """
            package io.flomd.docs;
            import io.flomd.client.*;
            import io.flomd.resource.*;
            import io.flomd.spring.*;
            import java.net.URI;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.locks.Lock;
            import org.springframework.context.annotation.Bean;
            import org.springframework.http.HttpStatus;
            import org.springframework.scheduling.annotation.Scheduled;
            import org.springframework.web.bind.annotation.*;
            import reactor.core.publisher.Mono;
            abstract class Example extends Snippet {
            """;

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Opens the jars of the class path once for all snippets. */
    @AutoClose
    private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    @TempDir
    private Path out;

    @TestFactory
    Stream<DynamicTest> everyJavaSnippetCompiles() {
        return snippetsOf(Path.of("").toAbsolutePath());
    }

    /** The manual of the latest release must compile unchanged with today's libraries. */
    @TestFactory
    @Tag("release")
    Stream<DynamicTest> everyJavaSnippetOfTheLatestReleaseCompiles() {
        return snippetsOf(OtherBuilds.earlierCheckout(Releases.LATEST));
    }

    private Stream<DynamicTest> snippetsOf(Path project) {
        List<DynamicTest> tests = new ArrayList<>();
        for (DocPage page : DocPage.all(project)) {
            for (Block block : page.blocks()) {
                Marker marker = block.marker();
                if (marker != null && marker.kind() == Kind.COMPILED) {
                    String name = DocRules.name(project, page) + ":" + block.line();
                    tests.add(DynamicTest.dynamicTest(
                            name, () -> assertThat(errors(block.text())).isEmpty()));
                }
            }
        }
        assertThat(tests).isNotEmpty();
        return tests.stream();
    }

    @Test
    void reportsSnippetThatDoesNotCompile() throws IOException {
        assertThat(errors("client.acquire(LockRequest.of(\"a\"));")).isEmpty();
        assertThat(errors("client.acquireNever(LockRequest.of(\"a\"));")).contains("acquireNever");
    }

    /** Returns the compiler's errors, or an empty string if the snippet compiles as class members or as statements. */
    private String errors(String text) throws IOException {
        String asMembers = compile(HEAD + text + "}");
        String asStatements =
                asMembers.isEmpty() ? "" : compile(HEAD + "void example() throws Exception {\n" + text + "}}");
        return asStatements.isEmpty() ? "" : "as members: " + asMembers + "\nas statements: " + asStatements;
    }

    private String compile(String source) throws IOException {
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        JavaFileObject file =
                new SimpleJavaFileObject(
                        URI.create("string:///io/flomd/docs/Example.java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                        return source;
                    }
                };
        List<String> options = List.of("-d", out.toString(), "-proc:none");
        COMPILER.getTask(null, FILES, diagnostics, options, null, List.of(file)).call();
        return diagnostics.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .map(diagnostic -> diagnostic.getLineNumber() + ": " + diagnostic.getMessage(Locale.ROOT))
                .collect(Collectors.joining("\n"));
    }
}
