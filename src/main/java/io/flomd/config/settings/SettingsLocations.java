package io.flomd.config.settings;

import io.flomd.text.EscapedText;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Stops the start if settings may be hidden in a directory that cannot be searched, which Spring treats as empty. */
public final class SettingsLocations implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String DEFAULTS = "./;./config/;./config/*/";
    private static final Pattern PREFIXES = Pattern.compile("^(optional:)?(file:|configtree:)?");
    private static final Pattern FILE_SOURCE =
            Pattern.compile("Config resource 'file \\[(.*?)]' via.*|Config tree '(.*)'");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        Binder binder = Binder.get(context.getEnvironment());
        for (String key : List.of("location", "additional-location", "import")) {
            binder
                    .bind("spring.config." + key, Bindable.listOf(String.class))
                    .orElse(key.equals("location") ? List.of(DEFAULTS) : List.of())
                    .stream()
                    .flatMap(group -> Stream.of(group.split(";", -1)))
                    .map(location -> PREFIXES.matcher(location.strip()).replaceFirst(""))
                    .filter(location -> !location.isEmpty() && !location.contains(":"))
                    .forEach(SettingsLocations::check);
        }
    }

    /** Returns the files and directories from which Spring has read settings. */
    public static List<Path> readBy(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .map(source -> FILE_SOURCE.matcher(source.getName()))
                .filter(Matcher::matches)
                .map(name -> Path.of(name.group(name.group(1) == null ? 2 : 1)).toAbsolutePath())
                .distinct()
                .toList();
    }

    private static void check(String location) {
        int wildcard = location.indexOf('*');
        Path path = Path.of(wildcard < 0 ? location : location.substring(0, wildcard));
        requireSearchable(path);
        File[] children = wildcard < 0 ? null : path.toFile().listFiles(File::isDirectory);
        if (children != null) {
            Stream.of(children)
                    .filter(child -> !child.getName().equals("lost+found"))
                    .map(File::toPath)
                    .forEach(SettingsLocations::requireSearchable);
        }
    }

    private static void requireSearchable(Path path) {
        try {
            Files.readAttributes(path.resolve("."), BasicFileAttributes.class);
        } catch (AccessDeniedException e) {
            throw new StartException(
                    EscapedText.of("the settings in " + path.toAbsolutePath().normalize()
                            + " cannot be read; allow the user " + System.getProperty("user.name")
                            + " to read them, or name other ones with spring.config.location"),
                    e);
        } catch (IOException missingOrFile) {
            // Spring itself reports a required location that is missing, and a file that cannot be read.
        }
    }
}
