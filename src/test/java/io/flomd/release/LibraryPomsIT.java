package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/** Checks the POMs that the build generates for the three libraries. */
class LibraryPomsIT {
    private static final List<String> REQUIRED_BY_MAVEN_CENTRAL = List.of(
            "groupId",
            "artifactId",
            "version",
            "name",
            "description",
            "url",
            "licenses/license/name",
            "licenses/license/url",
            "developers/developer/name",
            "developers/developer/email",
            "scm/url",
            "scm/connection",
            "scm/developerConnection");

    private final XPath xpath = XPathFactory.newDefaultInstance().newXPath();

    @ParameterizedTest
    @ValueSource(strings = {"client", "starter", "test"})
    void pomHasEveryElementThatMavenCentralRequires(String library) throws Exception {
        Document pom = read(library);
        for (String element : REQUIRED_BY_MAVEN_CENTRAL) {
            assertThat(xpath.evaluate("/project/" + element, pom)).as(element).isNotBlank();
        }
        assertThat(pom.getDocumentElement().getTextContent()).doesNotContain("${");
        assertThat(xpath.evaluate("/project/version", pom)).isEqualTo(ProjectVersion.read());
    }

    @ParameterizedTest
    @CsvSource({"client, ''", "starter, flomd-client spring-boot-starter", "test, flomd-spring-boot-starter"})
    void pomDeclaresOnlyTheDependenciesOfItsLibrary(String library, String expected) throws Exception {
        NodeList elements = read(library).getElementsByTagName("dependency");
        List<String> dependencies = new ArrayList<>();
        for (int i = 0; i < elements.getLength(); i++) {
            dependencies.add(xpath.evaluate("artifactId", elements.item(i)));
        }
        assertThat(String.join(" ", dependencies)).isEqualTo(expected);
    }

    private static Document read(String library) throws Exception {
        return DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(new File("target", library + "-pom.xml"));
    }
}
