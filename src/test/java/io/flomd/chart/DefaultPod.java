package io.flomd.chart;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.io.ByteArrayResource;

/**
 * What Kubernetes gives the server's container when the chart is installed without values.
 *
 * @param variables the container's environment variables
 * @param mounts the directories of the volumes that outlive the pod, by their paths in the container
 */
public record DefaultPod(Map<String, String> variables, Map<String, Path> mounts) {

    /** Returns how long the server lets running jobs finish after SIGTERM, before it begins to exit. */
    public static Duration drainTimeout() {
        String text = Chart.render(Chart.DEFAULT)
                .named(ConfigMap.class, Chart.RELEASE)
                .getData()
                .get("application.yml");
        YamlPropertiesFactoryBean settings = new YamlPropertiesFactoryBean();
        settings.setResources(new ByteArrayResource(Objects.requireNonNull(text).getBytes(StandardCharsets.UTF_8)));
        return DurationStyle.detectAndParse(
                Objects.requireNonNull(settings.getObject()).getProperty("flom.server.drain-timeout"));
    }

    /** Renders the chart, and creates the pod's volumes in this folder. */
    public static DefaultPod create(Path folder) throws IOException {
        RenderedChart chart = Chart.render(Chart.DEFAULT);
        Map<String, String> variables = new LinkedHashMap<>();
        for (EnvVar variable : chart.container().getEnv()) {
            variables.put(variable.getName(), ChartService.value(chart, variable));
        }
        Map<String, Path> mounts = new LinkedHashMap<>();
        for (VolumeMount mount : chart.container().getVolumeMounts()) {
            mounts.put(mount.getMountPath(), Files.createDirectory(folder.resolve(mount.getName())));
        }
        for (Volume volume : chart.pods().getSpec().getVolumes()) {
            Path directory = folder.resolve(volume.getName());
            if (volume.getConfigMap() != null) {
                ConfigMap files =
                        chart.named(ConfigMap.class, volume.getConfigMap().getName());
                for (Map.Entry<String, String> file : files.getData().entrySet()) {
                    Files.writeString(directory.resolve(file.getKey()), file.getValue());
                }
            } else if (volume.getSecret() != null) {
                Secret files = chart.named(Secret.class, volume.getSecret().getSecretName());
                for (Map.Entry<String, String> file : files.getData().entrySet()) {
                    Files.write(
                            directory.resolve(file.getKey()),
                            Base64.getDecoder().decode(file.getValue()));
                }
            } else {
                mounts.values().remove(directory);
            }
        }
        return new DefaultPod(variables, mounts);
    }
}
