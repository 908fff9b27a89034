package io.flomd.web;

import io.flomd.web.ApiRoute.Location;
import io.flomd.web.credential.Role;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Describes the API in OpenAPI 3.1, based on its routes and the records of their responses. */
public final class OpenApi {
    private static final Map<Class<?>, String> TYPES = Map.ofEntries(
            Map.entry(String.class, "string"),
            Map.entry(Boolean.class, "boolean"),
            Map.entry(Double.class, "number"),
            Map.entry(Integer.class, "integer"),
            Map.entry(Long.class, "integer"));

    private final ObjectNode schemas = JsonNodeFactory.instance.objectNode();

    private OpenApi() {}

    public static ObjectNode of(List<ApiRoute> routes, String base, String version) {
        OpenApi api = new OpenApi();
        ObjectNode document = JsonNodeFactory.instance.objectNode().put("openapi", "3.1.0");
        document.putObject("info").put("title", "flomd").put("version", version);
        ObjectNode paths = document.putObject("paths");
        for (ApiRoute route : routes) {
            api.describe(
                    route,
                    paths.withObjectProperty(base + route.template)
                            .putObject(route.method.name().toLowerCase(Locale.ROOT)));
        }
        ObjectNode components = document.putObject("components");
        components.set("schemas", api.schemas);
        ObjectNode examples = components.putObject("examples");
        for (ProblemType type : ProblemType.values()) {
            examples.putObject(type.word())
                    .put("summary", type.meaning())
                    .putPOJO("value", ApiProblem.of(type, type.meaning()).body());
        }
        components
                .putObject("securitySchemes")
                .putObject("token")
                .put("type", "http")
                .put("scheme", "bearer");
        return document;
    }

    private void describe(ApiRoute route, ObjectNode operation) {
        operation.put("operationId", route.id).put("summary", route.summary);
        if (route.role != Role.NONE) {
            operation.put("description", "Requires the " + route.role.word() + " role");
            operation.putArray("security").addObject().putArray("token").add(route.role.word());
        }
        describeParameters(route, operation.putArray("parameters"));
        if (!route.parameters(Location.BODY).isEmpty()) {
            describeBody(route.parameters(Location.BODY), operation.putObject("requestBody"));
        }
        describeResponses(route, operation.putObject("responses"));
    }

    private static void describeParameters(ApiRoute route, ArrayNode parameters) {
        for (Location location : List.of(Location.PATH, Location.QUERY, Location.HEADER)) {
            for (ApiParameter<?> parameter : route.parameters(location)) {
                parameters
                        .addObject()
                        .put("name", parameter.name())
                        .put("in", location.name().toLowerCase(Locale.ROOT))
                        .put("description", parameter.description())
                        // The OpenAPI specification says that path parameters must be marked as required.
                        .put("required", location == Location.PATH || parameter.required())
                        .set("schema", parameter.schema());
            }
        }
    }

    private void describeResponses(ApiRoute route, ObjectNode responses) {
        MediaType answered = route.isStream ? MediaType.TEXT_EVENT_STREAM : MediaType.APPLICATION_JSON;
        for (ApiRoute.Answer answer : route.answers) {
            content(
                    responses.putObject(Integer.toString(answer.status().value())),
                    answer.description(),
                    answered,
                    answer.type());
        }
        // Each status has one response, with an example for each of its problem types.
        for (ProblemType type : route.problems) {
            ObjectNode response =
                    responses.withObjectProperty(Integer.toString(type.status().value()));
            String others = response.path("description").asString("");
            content(
                            response,
                            (others.isEmpty() ? "" : others + "; or: ") + type.meaning(),
                            MediaType.APPLICATION_PROBLEM_JSON,
                            ApiProblem.Body.class)
                    .withObjectProperty("examples")
                    .putObject(type.word())
                    .put("$ref", "#/components/examples/" + type.word());
        }
        content(responses.putObject("default"), "An error", MediaType.APPLICATION_PROBLEM_JSON, ApiProblem.Body.class);
    }

    private ObjectNode content(ObjectNode response, String description, MediaType type, Class<?> body) {
        ObjectNode content = response.put("description", description)
                .withObjectProperty("content")
                .withObjectProperty(type.toString());
        return content.set("schema", schema(body));
    }

    /** Describes the request body in OpenAPI twice, with the same parameters: as a JSON object and as a form. */
    private static void describeBody(List<ApiParameter<?>> parameters, ObjectNode body) {
        ObjectNode schema = ApiParameter.schema("object");
        ObjectNode properties = schema.putObject("properties");
        ArrayNode required = schema.putArray("required");
        for (ApiParameter<?> parameter : parameters) {
            properties.set(parameter.name(), parameter.schema().deepCopy().put("description", parameter.description()));
            if (parameter.required()) {
                required.add(parameter.name());
            }
        }
        ObjectNode content = body.put("required", !required.isEmpty()).putObject("content");
        // List JSON first, because generated clients use the first media type. For a form, OpenAPI Generator would
        // create one method argument per field.
        content.putObject(MediaType.APPLICATION_JSON_VALUE).set("schema", schema);
        content.putObject(MediaType.APPLICATION_FORM_URLENCODED_VALUE).set("schema", schema);
    }

    /** Returns the schema of a type. A record's schema is written once, under its name. */
    private ObjectNode schema(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            ObjectNode inner = schema(arguments[arguments.length - 1]);
            return generic.getRawType() == Map.class
                    ? ApiParameter.schema("object").set("additionalProperties", inner)
                    : ApiParameter.schema("array").set("items", inner);
        }
        Class<?> plain = ClassUtils.resolvePrimitiveIfNecessary((Class<?>) type);
        if (plain.isRecord()) {
            return JsonNodeFactory.instance.objectNode().put("$ref", "#/components/schemas/" + nameOf(plain));
        }
        ObjectNode schema = ApiParameter.schema(TYPES.getOrDefault(plain, "object"));
        // Declare the format int64 for long values, because generated clients would otherwise use 32-bit integers.
        return plain == Long.class ? schema.put("format", "int64") : schema;
    }

    /** Returns the name of the record's schema, and adds the schema to the document if it is not there yet. */
    private String nameOf(Class<?> type) {
        String name = type == ApiProblem.Body.class ? "Problem" : type.getSimpleName();
        if (!schemas.has(name)) {
            ObjectNode schema = ApiParameter.schema("object");
            schemas.set(name, schema);
            ObjectNode properties = schema.putObject("properties");
            ArrayNode required = schema.putArray("required");
            for (RecordComponent component : type.getRecordComponents()) {
                properties.set(component.getName(), schema(component.getGenericType()));
                if (component.getAnnotatedType().getAnnotation(Nullable.class) == null) {
                    required.add(component.getName());
                }
            }
        }
        return name;
    }
}
