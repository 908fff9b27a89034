package io.flomd.compatibility;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Lists the fields of a JSON response or of an OpenAPI document, one per line. */
final class JsonShape {
    private final Set<String> lines = new TreeSet<>();

    /** Returns the fields of a response with their JSON types. */
    static Set<String> of(String name, JsonNode answer) {
        JsonShape shape = new JsonShape();
        shape.add(name + " ", answer);
        return shape.lines;
    }

    private void add(String path, JsonNode node) {
        if (node.isArray()) {
            node.forEach(item -> add(path + "[]", item));
        } else if (node.isObject()) {
            node.properties().forEach(field -> add(path + "." + field.getKey(), field.getValue()));
        } else if (!node.isNull()) {
            lines.add(path + " " + (node.isNumber() ? "number" : node.isBoolean() ? "boolean" : "string"));
        }
    }

    /** Returns the routes of an OpenAPI document with their parameters and response fields. */
    static Set<String> ofRoutes(JsonNode document) {
        JsonShape shape = new JsonShape();
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                shape.addRoute(document, method.getKey() + " " + path.getKey(), method.getValue());
            }
        }
        return shape.lines;
    }

    private void addRoute(JsonNode document, String name, JsonNode route) {
        lines.add(name);
        String id = route.path("operationId").asString("");
        if (!id.isEmpty()) {
            lines.add(name + " is " + id + " in programs");
        }
        for (JsonNode parameter : route.path("parameters")) {
            String line = name + " ?" + parameter.path("name").asString();
            lines.add(line);
            if (parameter.path("required").asBoolean()) {
                lines.add(line + " is required");
            }
            parameter.path("schema").path("enum").forEach(word -> lines.add(line + "=" + word.asString()));
        }
        for (Map.Entry<String, JsonNode> content :
                route.path("responses").path("200").path("content").properties()) {
            lines.add(name + " " + content.getKey());
            addSchema(document, name + " ", content.getValue().path("schema"));
        }
    }

    private void addSchema(JsonNode document, String path, JsonNode schema) {
        String reference = schema.path("$ref").asString("");
        if (!reference.isEmpty()) {
            addSchema(document, path, document.at(reference.substring(1)));
        } else if (schema.has("items")) {
            addSchema(document, path + "[]", schema.path("items"));
        } else if (schema.has("additionalProperties")) {
            addSchema(document, path + ".*", schema.path("additionalProperties"));
        } else if (schema.has("properties")) {
            schema.path("properties")
                    .properties()
                    .forEach(field -> addSchema(document, path + "." + field.getKey(), field.getValue()));
            schema.path("required").forEach(field -> lines.add(path + "." + field.asString() + " is always there"));
        } else {
            lines.add(path + " " + schema.path("type").asString());
        }
    }
}
