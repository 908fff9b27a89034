package io.flomd.chart;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The Kubernetes objects that Helm rendered from the chart, keyed by {@code Kind/name}. */
final class RenderedChart {
    private final Map<String, Map<String, Object>> objects = new LinkedHashMap<>();

    RenderedChart(String manifest) {
        for (Object document : Yamls.loadAll(manifest)) {
            Map<String, Object> object = Yamls.map(document);
            String name = object.get("kind") + "/"
                    + Yamls.map(Objects.requireNonNull(object.get("metadata"))).get("name");
            Object annotations =
                    Yamls.map(Objects.requireNonNull(object.get("metadata"))).get("annotations");
            if (annotations != null
                    && "post-delete".equals(Yamls.map(annotations).get("helm.sh/hook"))) {
                name += " (post-delete)";
            }
            if (objects.put(name, object) != null) {
                throw new AssertionError(name + " is there twice");
            }
        }
    }

    /** Returns the objects as plain maps, in the order in which Helm rendered them. */
    Map<String, Map<String, Object>> plain() {
        return objects;
    }

    /** Returns all objects as typed models. An unknown field is an error. */
    List<HasMetadata> all() {
        return objects.values().stream().map(KubernetesObjects::parse).toList();
    }

    /** Returns the only object of this kind, and fails if there is not exactly one. */
    <T extends HasMetadata> T one(Class<T> kind) {
        List<T> found = every(kind);
        if (found.size() != 1) {
            throw new AssertionError(found.size() + " objects of " + kind + " among " + objects.keySet());
        }
        return found.get(0);
    }

    /** Returns all objects of this kind. */
    <T extends HasMetadata> List<T> every(Class<T> kind) {
        return objects.values().stream()
                .filter(object -> kind.getSimpleName().equals(object.get("kind")))
                .map(KubernetesObjects::parse)
                .map(kind::cast)
                .toList();
    }

    /** Returns the pod template of the StatefulSet. */
    PodTemplateSpec pods() {
        return one(StatefulSet.class).getSpec().getTemplate();
    }

    /** Returns the flomd container of the pod template. */
    Container container() {
        return pods().getSpec().getContainers().get(0);
    }

    /** Returns the StatefulSet's pod selector. */
    Map<String, String> selector() {
        return one(StatefulSet.class).getSpec().getSelector().getMatchLabels();
    }

    /** Returns the object with this kind and name. */
    <T extends HasMetadata> T named(Class<T> kind, String name) {
        return kind.cast(
                KubernetesObjects.parse(Objects.requireNonNull(objects.get(kind.getSimpleName() + "/" + name))));
    }
}
