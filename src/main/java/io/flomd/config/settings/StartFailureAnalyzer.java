package io.flomd.config.settings;

import io.flomd.access.AccessRuleException;
import io.flomd.discovery.DiscoveryException;
import io.flomd.server.ListenException;
import io.flomd.text.EscapedText;
import io.flomd.text.TextFileDecoder;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationErrors;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.web.server.WebServerException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.validation.FieldError;
import reactor.netty.ChannelBindException;

/**
 * Replaces the stack trace of a failed startup with a short explanation, with one line for each invalid setting.
 *
 * @param environment the Spring environment, or null if the failure occurred before the context was created
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
public record StartFailureAnalyzer(@Nullable Environment environment) implements FailureAnalyzer {
    private static final int LAST_PORT = 65_535;
    private static final ConfigurationPropertyName RULES = ConfigurationPropertyName.of("flom.access.rules");

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String reason = reason(cause);
            if (reason != null) {
                return new FailureAnalysis(reason, null, cause);
            }
        }
        return null;
    }

    private @Nullable String reason(Throwable cause) {
        if (cause instanceof StartException
                || cause instanceof ListenException
                || cause instanceof DiscoveryException) {
            return cause.getMessage() + (cause.getCause() instanceof AccessRuleException rule ? originOf(rule) : "");
        } else if (cause instanceof BindException unbound) {
            return unbound.getCause() instanceof BindValidationException invalid
                    ? ofInvalid(invalid.getValidationErrors())
                    : ofUnreadable(unbound.getProperty());
        } else if (cause instanceof WebServerException refused && environment != null) {
            return ofHttp(refused, environment);
        }
        // Spring has no failure analyzer for invalid server.ssl settings, so recognize them by their stack trace.
        boolean isOfTls = Arrays.stream(cause.getStackTrace())
                .map(StackTraceElement::getClassName)
                .anyMatch(name -> name.startsWith("org.springframework.boot.web.server.WebServerSslBundle")
                        || name.startsWith("org.springframework.boot.ssl."));
        return isOfTls
                ? "cannot set up HTTPS: " + cause.getMessage()
                        + ". server.ssl must specify a certificate and its certificate-private-key, a key-store, or a bundle"
                : null;
    }

    private String originOf(AccessRuleException rule) {
        FlomKey rules = FlomKey.find(RULES);
        List<ConfigurationProperty> found =
                rules == null || environment == null ? List.of() : rules.valuesIn(environment);
        return found.isEmpty()
                ? ""
                : EscapedText.of(" (" + origin(found.get(Math.min(rule.index(), found.size() - 1))) + ")");
    }

    static String origin(@Nullable ConfigurationProperty property) {
        if (property != null && property.getOrigin() != null) {
            return property.getOrigin().toString();
        }
        return property != null
                        && property.getSource() != null
                        && property.getSource().getUnderlyingSource() instanceof PropertySource<?> named
                ? named.getName()
                : "origin unknown";
    }

    /** Explains why the HTTP port cannot be bound. {@link ListenException} does the same for the lock port. */
    private static String ofHttp(WebServerException refused, Environment environment) {
        int port = Stream.iterate((Throwable) refused, Objects::nonNull, Throwable::getCause)
                .filter(ChannelBindException.class::isInstance)
                .mapToInt(unbound -> ((ChannelBindException) unbound).localPort())
                .findFirst()
                .orElse(-1);
        int management = environment.getProperty("management.server.port", Integer.class, -1);
        String server =
                management >= 0 && (management == port || management > LAST_PORT) ? "management.server" : "server";
        return "cannot listen for HTTP on " + environment.getProperty(server + ".address", "all addresses,") + " port "
                + environment.getProperty(server + ".port") + ": "
                + ListenException.reason(refused, server + ".address", server + ".port");
    }

    private static @Nullable String ofUnreadable(@Nullable ConfigurationProperty property) {
        FlomKey key = property == null ? null : FlomKey.find(property.getName());
        return property == null || key == null ? null : line(key, property.getValue(), property);
    }

    private static @Nullable String ofInvalid(ValidationErrors errors) {
        String lines = errors.getAllErrors().stream()
                .filter(FieldError.class::isInstance)
                .map(FieldError.class::cast)
                .map(error -> line(errors, error))
                .filter(line -> !line.isEmpty())
                .sorted()
                .collect(Collectors.joining("\n"));
        return lines.isEmpty() ? null : lines;
    }

    private static String line(ValidationErrors errors, FieldError error) {
        FlomKey key = FlomKey.find(errors.getName().append(FlomKey.dashed(error.getField())));
        if (key == null) {
            return "";
        }
        ConfigurationProperty property = errors.getBoundProperties().stream()
                .filter(bound -> key.includes(bound.getName()))
                .findFirst()
                .orElse(null);
        // Show the value as the user wrote it, because a parsed duration would be formatted differently.
        Object value = property != null && key.name().equals(property.getName())
                ? property.getValue()
                : error.getRejectedValue();
        return line(key, value, property) + (key.advice().isEmpty() ? "" : ". " + key.advice());
    }

    private static String line(FlomKey key, @Nullable Object value, @Nullable ConfigurationProperty property) {
        String text = value instanceof Collection<?> values
                ? values.stream().map(String::valueOf).collect(Collectors.joining(","))
                : String.valueOf(value);
        // The user may have written quotes or a comment that the file format treats as part of the value.
        String hint = TextFileDecoder.isQuoted(text)
                ? ", without surrounding quotes"
                : TextRule.hasComment(text) ? ", without a trailing comment" : "";
        return key.name() + " = " + EscapedText.of(Secrets.shown(key.name().toString(), text)) + ": invalid value ("
                + origin(property) + "). Expected: " + key.allowed() + hint;
    }
}
