package io.flomd.release;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.json.JsonParserFactory;

/** The components of the service, as its bill of materials lists them. */
final class BillOfMaterials {
    /**
     * A library in the bill of materials.
     *
     * @param file the name of its jar
     * @param folder the folder that holds its licence and notice, if it has any
     * @param licences the SPDX names of its licences
     * @param coordinates its group, name and version, separated by colons
     * @param shadedIn the name of the library whose jar contains it, or empty if it has its own jar
     */
    record Component(String file, String folder, List<String> licences, String coordinates, String shadedIn) {}

    private BillOfMaterials() {}

    /** Parses the libraries from a CycloneDX JSON document. */
    static List<Component> components(String json) {
        Map<String, Object> bill = JsonParserFactory.getJsonParser().parseMap(json);
        return ((List<?>) Objects.requireNonNull(bill.get("components")))
                .stream().map(component -> component((Map<?, ?>) component)).toList();
    }

    private static Component component(Map<?, ?> fields) {
        String purl = String.valueOf(fields.get("purl"));
        int at = purl.indexOf("classifier=");
        String classifier =
                at < 0 ? "" : "-" + purl.substring(at + "classifier=".length()).split("&")[0];
        List<String> licences = ((List<?>) Objects.requireNonNullElse(fields.get("licenses"), List.of()))
                .stream().map(licence -> licence((Map<?, ?>) licence)).toList();
        String name = String.valueOf(fields.get("name"));
        String shadedIn = ((List<?>) Objects.requireNonNullElse(fields.get("properties"), List.of()))
                .stream()
                        .map(property -> (Map<?, ?>) property)
                        .filter(property -> "flomd:shaded-in".equals(property.get("name")))
                        .map(property -> String.valueOf(property.get("value")))
                        .findFirst()
                        .orElse("");
        return new Component(
                name + "-" + fields.get("version") + classifier + ".jar",
                shadedIn.isEmpty() ? name + classifier : shadedIn,
                licences,
                fields.get("group") + ":" + name + ":" + fields.get("version"),
                shadedIn);
    }

    private static String licence(Map<?, ?> fields) {
        if (fields.get("expression") != null) {
            return String.valueOf(fields.get("expression"));
        }
        Map<?, ?> licence = (Map<?, ?>) Objects.requireNonNull(fields.get("license"));
        return String.valueOf(licence.get("id") == null ? licence.get("name") : licence.get("id"));
    }
}
