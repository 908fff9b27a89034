package io.flomd.spring;

import io.flomd.client.ClientSettings;

/**
 * A callback that customizes the auto-configured client before it is created. Declare a bean of this type to change
 * settings that have no {@code flom.client} property.
 *
 * <pre>{@code
 * FlomClientCustomizer customizer = settings -> settings.maxIdleConnections(4);
 * }</pre>
 */
@FunctionalInterface
public interface FlomClientCustomizer {
    /** Changes the settings, to which the {@code flom.client} properties have already been applied. */
    void customize(ClientSettings.Builder settings);
}
