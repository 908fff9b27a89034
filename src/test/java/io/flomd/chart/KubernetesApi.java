package io.flomd.chart;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A fake Kubernetes API server on a loopback port, with just enough features for {@code helm} and {@code kubectl} to
 * store objects. It has no controllers, so a StatefulSet creates no pods and deletions do not cascade. Like Kubernetes,
 * it rejects changes to the immutable fields of a StatefulSet.
 */
final class KubernetesApi implements AutoCloseable {
    private static final Map<String, Map<String, String>> KINDS = Map.of(
            "v1",
            Map.of(
                    "configmaps", "ConfigMap",
                    "persistentvolumeclaims", "PersistentVolumeClaim",
                    "pods", "Pod",
                    "secrets", "Secret",
                    "serviceaccounts", "ServiceAccount",
                    "services", "Service"),
            "apps/v1",
            Map.of("deployments", "Deployment", "statefulsets", "StatefulSet"),
            "networking.k8s.io/v1",
            Map.of("networkpolicies", "NetworkPolicy"),
            "policy/v1",
            Map.of("poddisruptionbudgets", "PodDisruptionBudget"));
    /** The fields of a StatefulSet's {@code spec} that may be changed. */
    private static final List<String> MUTABLE = List.of(
            "replicas", "template", "updateStrategy", "persistentVolumeClaimRetentionPolicy", "minReadySeconds");

    private static final Pattern DISCOVERY = Pattern.compile("/(?:api|apis)/(v1|[^/]+/v1)");
    private static final Pattern OBJECT =
            Pattern.compile("/(?:api|apis)/(v1|[^/]+/v1)/namespaces/[^/]+/([^/]+)(?:/([^/]+))?");
    private static final byte[] PROTOBUF = {'k', '8', 's', 0};

    private final HttpServer server;
    private final ExecutorService threads = Executors.newSingleThreadExecutor();
    private final Map<String, Map<String, Object>> objects = new TreeMap<>();
    private final List<String> changes = new ArrayList<>();

    KubernetesApi() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    /** Writes a kubeconfig file that points to this server, and returns its path. */
    String kubeconfig(Path folder, String namespace) throws IOException {
        String text = """
                {apiVersion: v1, kind: Config, current-context: test, users: [{name: test, user: {token: test}}],
                 clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}],
                 contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]}
                """.formatted(server.getAddress().getPort(), namespace);
        return Files.writeString(folder.resolve("kubeconfig"), text).toString();
    }

    /** Adds an object, as a controller would. */
    synchronized void add(String yaml) {
        Map<String, Object> object = Yamls.load(yaml);
        objects.put(object.get("kind") + "/" + Yamls.map(object.get("metadata")).get("name"), object);
    }

    /** Returns the stored objects, keyed by {@code Kind/name}. */
    synchronized Map<String, Map<String, Object>> objects() {
        return new TreeMap<>(objects);
    }

    /** Returns the creations, changes and deletions since the last call, in order, each as {@code VERB Kind/name}. */
    synchronized List<String> takeChanges() {
        List<String> taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (exchange.getRequestURI().getPath().equals("/openapi/v2")) {
                // Helm validates hooks even if validation is disabled. An empty schema accepts every object.
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            int status = 200;
            Object answer;
            try {
                answer = answer(exchange, body);
            } catch (Refusal refusal) {
                status = refusal.status;
                answer = Map.of(
                        "kind",
                        "Status",
                        "apiVersion",
                        "v1",
                        "status",
                        "Failure",
                        "code",
                        status,
                        "reason",
                        refusal.reason,
                        "message",
                        String.valueOf(refusal.getMessage()));
            }
            byte[] json = JsonMapper.shared().writeValueAsBytes(answer);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, json.length);
            exchange.getResponseBody().write(json);
        }
    }

    private synchronized Object answer(HttpExchange exchange, byte[] body) throws IOException {
        String path = exchange.getRequestURI().getPath();
        Matcher discovery = DISCOVERY.matcher(path);
        Matcher object = OBJECT.matcher(path);
        if (path.equals("/version")) {
            return Map.of("major", "1", "minor", "35", "gitVersion", "v1.35.0");
        } else if (path.equals("/api")) {
            return Map.of("kind", "APIVersions", "versions", List.of("v1"));
        } else if (path.equals("/apis")) {
            return Map.of("kind", "APIGroupList", "apiVersion", "v1", "groups", groups());
        } else if (discovery.matches() && KINDS.containsKey(discovery.group(1))) {
            return resources(discovery.group(1));
        } else if (object.matches() && KINDS.containsKey(object.group(1))) {
            String kind = KINDS.get(object.group(1)).get(object.group(2));
            return answer(exchange, body, object.group(1), String.valueOf(kind), object.group(3));
        }
        throw new Refusal(404, "NotFound", "there is no " + path);
    }

    private static List<Object> groups() {
        List<Object> groups = new ArrayList<>();
        for (String version : KINDS.keySet()) {
            if (version.contains("/")) {
                Object only = Map.of("groupVersion", version, "version", "v1");
                groups.add(Map.of(
                        "name", version.substring(0, version.indexOf('/')),
                        "versions", List.of(only),
                        "preferredVersion", only));
            }
        }
        return groups;
    }

    private static Object resources(String version) {
        List<Object> resources = new ArrayList<>();
        Objects.requireNonNull(KINDS.get(version))
                .forEach((name, kind) -> resources.add(Map.of(
                        "name",
                        name,
                        "singularName",
                        kind.toLowerCase(Locale.ROOT),
                        "shortNames",
                        kind.equals("PersistentVolumeClaim") ? List.of("pvc") : List.of(),
                        "namespaced",
                        true,
                        "kind",
                        kind,
                        "verbs",
                        List.of("create", "delete", "get", "list", "patch", "update"))));
        return Map.of("kind", "APIResourceList", "apiVersion", "v1", "groupVersion", version, "resources", resources);
    }

    private Object answer(HttpExchange exchange, byte[] body, String version, String kind, @Nullable String name)
            throws IOException {
        String method = exchange.getRequestMethod();
        if (method.equals("GET") && name == null) {
            String query = String.valueOf(exchange.getRequestURI().getQuery());
            List<Object> items = new ArrayList<>();
            objects.forEach((key, object) -> {
                if (key.startsWith(kind + "/") && isSelected(object, query)) {
                    items.add(object);
                }
            });
            return Map.of("kind", kind + "List", "apiVersion", version, "metadata", Map.of(), "items", items);
        }
        Map<String, Object> old = name == null ? null : objects.get(kind + "/" + name);
        if (old == null && (method.equals("GET") || method.equals("DELETE"))) {
            throw new Refusal(404, "NotFound", kind + " " + name + " not found");
        } else if (method.equals("GET")) {
            return Objects.requireNonNull(old);
        } else if (method.equals("DELETE")) {
            changes.add("DELETE " + kind + "/" + name);
            return Objects.requireNonNull(objects.remove(kind + "/" + name));
        }
        Map<String, Object> sent = read(body);
        boolean isWhole = !method.equals("PATCH")
                || String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type"))
                        .contains("apply-patch");
        Map<String, Object> changed = isWhole || old == null ? sent : merged(old, sent);
        changed.putIfAbsent("kind", kind);
        changed.putIfAbsent("apiVersion", version);
        if (kind.equals("StatefulSet") && old != null) {
            refuseImmutable(Yamls.map(old.get("spec")), Yamls.map(changed.get("spec")));
        }
        Map<String, Object> metadata = Yamls.map(changed.get("metadata"));
        metadata.put("resourceVersion", Integer.toString(changes.size() + 1));
        metadata.putIfAbsent("uid", kind + metadata.get("name"));
        changes.add((old == null ? "CREATE " : "CHANGE ") + kind + "/" + metadata.get("name"));
        objects.put(kind + "/" + metadata.get("name"), changed);
        return changed;
    }

    private static void refuseImmutable(Map<String, Object> old, Map<String, Object> changed) {
        if (!immutablePart(old).equals(immutablePart(changed))) {
            throw new Refusal(
                    422,
                    "Invalid",
                    "spec: Forbidden: updates to statefulset spec for fields other than " + MUTABLE + " are forbidden");
        }
    }

    /** Kubernetes does not compare the {@code apiVersion} and {@code kind} of a claim template. */
    private static Map<String, Object> immutablePart(Map<String, Object> spec) {
        Map<String, Object> part = new LinkedHashMap<>(spec);
        part.keySet().removeAll(MUTABLE);
        part.computeIfPresent(
                "volumeClaimTemplates",
                (key, claims) -> Yamls.list(claims).stream()
                        .map(claim -> {
                            Map<String, Object> compared = new LinkedHashMap<>(Yamls.map(claim));
                            compared.keySet().removeAll(List.of("apiVersion", "kind"));
                            return compared;
                        })
                        .toList());
        return part;
    }

    private static boolean isSelected(Map<String, Object> object, String query) {
        Matcher selector = Pattern.compile("labelSelector=([^&]*)").matcher(query);
        Object labels = Yamls.map(object.get("metadata")).get("labels");
        Map<String, Object> have = labels == null ? Map.of() : Yamls.map(labels);
        if (selector.find()) {
            for (String term : selector.group(1).split(",")) {
                String[] parts = term.split("=", 2);
                if (!parts[1].equals(have.get(parts[0]))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static Map<String, Object> merged(Map<String, Object> old, Map<String, Object> patch) {
        Map<String, Object> merged = new LinkedHashMap<>(old);
        patch.forEach((key, value) -> {
            if (value == null) {
                merged.remove(key);
            } else if (value instanceof Map && merged.get(key) instanceof Map) {
                merged.put(key, merged(Yamls.map(merged.get(key)), Yamls.map(value)));
            } else {
                merged.put(key, value);
            }
        });
        return merged;
    }

    private static Map<String, Object> read(byte[] body) throws IOException {
        return Arrays.equals(body, 0, Math.min(body.length, PROTOBUF.length), PROTOBUF, 0, PROTOBUF.length)
                ? readSecret(body)
                : Yamls.load(new String(body, StandardCharsets.UTF_8));
    }

    /**
     * Decodes one of Helm's release Secrets. Helm sends them as Protocol Buffers, in an envelope whose second field is
     * the object.
     */
    private static Map<String, Object> readSecret(byte[] body) throws IOException {
        byte[] object = fields(body, PROTOBUF.length).get(2).get(0);
        Map<Integer, List<byte[]>> secret = fields(object, 0);
        Map<Integer, List<byte[]>> metadata = fields(secret.get(1).get(0), 0);
        Map<String, Object> labels = new LinkedHashMap<>();
        for (byte[] label : metadata.getOrDefault(11, List.of())) {
            Map<Integer, List<byte[]>> entry = fields(label, 0);
            labels.put(text(entry.get(1)), text(entry.get(2)));
        }
        Map<String, Object> data = new LinkedHashMap<>();
        for (byte[] value : secret.getOrDefault(2, List.of())) {
            Map<Integer, List<byte[]>> entry = fields(value, 0);
            data.put(
                    text(entry.get(1)),
                    Base64.getEncoder().encodeToString(entry.get(2).get(0)));
        }
        Map<String, Object> named = new LinkedHashMap<>(Map.of("name", text(metadata.get(1)), "labels", labels));
        return new LinkedHashMap<>(Map.of("metadata", named, "data", data, "type", text(secret.get(3))));
    }

    private static String text(List<byte[]> field) {
        return new String(field.get(0), StandardCharsets.UTF_8);
    }

    /** Returns the length-delimited fields of a Protocol Buffers message, by field number. */
    private static Map<Integer, List<byte[]>> fields(byte[] message, int from) throws IOException {
        Map<Integer, List<byte[]>> fields = new TreeMap<>();
        CodedInputStream in = CodedInputStream.newInstance(message, from, message.length - from);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if ((tag & 7) == 2) {
                fields.computeIfAbsent(tag >>> 3, absent -> new ArrayList<>()).add(in.readByteArray());
            } else {
                in.skipField(tag);
            }
        }
        return fields;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final int status;
        private final String reason;

        Refusal(int status, String reason, String message) {
            super(message);
            this.status = status;
            this.reason = reason;
        }
    }
}
