package io.flomd.chart;

import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;

/** A model of cert-manager's Certificate resource, with only the fields that the chart uses. */
@JsonDeserialize(using = JsonDeserializer.None.class)
final class Certificate implements HasMetadata {
    private static final long serialVersionUID = 1;

    private String apiVersion = "";
    private String kind = "";
    private ObjectMeta metadata = new ObjectMeta();
    private Spec spec = new Spec("", new Issuer("", ""), "", List.of(), List.of());

    record Spec(String secretName, Issuer issuerRef, String commonName, List<String> dnsNames, List<String> usages) {}

    record Issuer(String name, String kind) {}

    public Spec getSpec() {
        return spec;
    }

    public void setSpec(Spec spec) {
        this.spec = spec;
    }

    @Override
    public ObjectMeta getMetadata() {
        return metadata;
    }

    @Override
    public void setMetadata(ObjectMeta metadata) {
        this.metadata = metadata;
    }

    @Override
    public String getKind() {
        return kind;
    }

    public void setKind(String kind) {
        this.kind = kind;
    }

    @Override
    public String getApiVersion() {
        return apiVersion;
    }

    @Override
    public void setApiVersion(String apiVersion) {
        this.apiVersion = apiVersion;
    }
}
