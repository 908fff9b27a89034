package io.flomd.config.settings;

import io.flomd.flomconf.FlomConfKey;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * An actuator endpoint that shows the effective values of the settings inherited from FLoM. It uses FLoM's notation,
 * {@code [Section]/Key=value}.
 */
@Endpoint(id = "flomconf")
public final class EffectiveFlomConf {
    private static final Logger LOG = LoggerFactory.getLogger(EffectiveFlomConf.class);

    private final List<String> lines;

    EffectiveFlomConf(Environment environment) {
        Binder binder = Binder.get(environment);
        lines = FlomConfSource.PROPERTIES.entrySet().stream()
                .map(mapping -> line(binder, mapping))
                .toList();
    }

    private static String line(Binder binder, Map.Entry<FlomConfKey, FlomKey> mapping) {
        FlomKey key = mapping.getValue();
        String value = binder.bind(key.name(), Bindable.of(String.class)).orElse(key.defaultText());
        String shown = switch (mapping.getKey().kind()) {
            case TEXT, LIST -> "'" + value + "'";
            case INTEGER -> value;
            case YES_NO -> Boolean.parseBoolean(value) ? "1" : "0";
        };
        return mapping.getKey().label() + "=" + shown;
    }

    public List<String> lines() {
        return lines;
    }

    @ReadOperation(produces = "text/plain;charset=UTF-8")
    public String text() {
        return String.join("\n", lines) + "\n";
    }

    public void log() {
        lines.forEach(LOG::debug);
    }
}
