/**
 * Declares, reads and validates the server's settings.
 *
 * <p>Each section under {@code flom} is a record, such as {@code ServerProperties} or one of those in
 * {@code FlomProperties}. A record declares the default, the allowed values and the description of each of its
 * settings. {@code FlomKey} collects these declarations for error messages, and tests generate application.yml,
 * configuration.md and the chart's schema from them.
 *
 * <p>At startup, {@code YamlFileLoader}, {@code PropertiesFileLoader} and {@code FlomConfSource} read the files.
 * {@code IneffectiveSettingsCheck} and {@code SettingsValidator} reject mistakes, and {@code StartFailureAnalyzer}
 * reports each mistake in one line. {@code EffectiveLimits} then derives the automatic limits from the heap size.
 *
 * <p>To add a setting, add a component to its section's record, and run the tests with {@code -Dgolden=write}.
 */
@NullMarked
package io.flomd.config.settings;

import org.jspecify.annotations.NullMarked;
