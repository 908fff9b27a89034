package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import org.springframework.http.server.PathContainer;
import org.springframework.web.util.pattern.PathPatternParser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares HTTP responses with their OpenAPI description. It checks the status code, the problem type of an error, and
 * each JSON property.
 */
public final class OpenApiValidator {
    private final List<ApiRoute> routes;
    private final JsonNode document;

    public OpenApiValidator(List<ApiRoute> routes) {
        this.routes = routes;
        this.document = JsonMapper.shared().readTree(ApiJson.write(OpenApi.of(routes, ApiRoutes.BASE, "test")));
    }

    /**
     * Fails if OpenAPI does not describe the response. Ignores responses of unknown routes.
     *
     * @param path with or without a query
     * @param body null if the body is not JSON
     */
    public void check(String method, String path, int status, JsonNode body) {
        PathContainer asked = PathContainer.parsePath(path.replaceFirst("\\?.*", ""));
        for (ApiRoute route : routes) {
            String template = ApiRoutes.BASE + route.template;
            if (route.method.name().equals(method)
                    && PathPatternParser.defaultInstance.parse(template).matches(asked)) {
                String name = method + " " + path + ": " + status + " " + body;
                JsonNode operation = document.get("paths").get(template).get(method.toLowerCase(Locale.ROOT));
                JsonNode response = operation.get("responses").get(Integer.toString(status));
                assertThat(response).as(name).isNotNull();
                response.get("content").forEach(content -> checkContent(name, content, body));
            }
        }
    }

    private void checkContent(String name, JsonNode content, JsonNode body) {
        if (content.has("examples")) {
            String type = body.get("type").asString().replace("urn:flomd:problem:", "");
            assertThat(content.get("examples").propertyNames()).as(name).contains(type);
        }
        if (!body.isNull()) {
            checkValue(name, content.get("schema"), body);
        }
    }

    private void checkValue(String where, JsonNode schema, JsonNode value) {
        if (schema.has("$ref")) {
            checkValue(where, document.at(schema.get("$ref").asString().substring(1)), value);
            return;
        }
        switch (schema.get("type").asString()) {
            case "array" -> value.forEach(item -> checkValue(where + "[]", schema.get("items"), item));
            case "object" -> checkObject(where, schema, value);
            case "string" -> assertThat(value.isString()).as(where).isTrue();
            case "boolean" -> assertThat(value.isBoolean()).as(where).isTrue();
            case "integer" -> assertThat(value.isIntegralNumber()).as(where).isTrue();
            // Accept null too, because a series of numbers uses null for a missing value.
            default -> assertThat(value.isNumber() || value.isNull()).as(where).isTrue();
        }
    }

    private void checkObject(String where, JsonNode schema, JsonNode value) {
        assertThat(value.isObject()).as(where).isTrue();
        if (schema.has("additionalProperties")) {
            value.properties()
                    .forEach(member -> checkValue(
                            where + "." + member.getKey(), schema.get("additionalProperties"), member.getValue()));
        } else if (schema.has("properties")) {
            JsonNode members = schema.get("properties");
            schema.get("required")
                    .forEach(name -> assertThat(value.has(name.asString()))
                            .as(where + "." + name)
                            .isTrue());
            for (var member : value.properties()) {
                String name = where + "." + member.getKey();
                assertThat(members.has(member.getKey())).as(name).isTrue();
                checkValue(name, members.get(member.getKey()), member.getValue());
            }
        }
    }
}
