package io.flomd.config.settings;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;

/** Reads application.properties in UTF-8, UTF-16 or Latin-1. Spring's own loader always assumes Latin-1. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class PropertiesFileLoader extends PropertiesPropertySourceLoader {
    /** Separates the documents within one file. A later document may override the values of an earlier one. */
    private static final Pattern DOCUMENT = Pattern.compile("(?m)^[#!]---\\s*$");

    @Override
    public String[] getFileExtensions() {
        return new String[] {"properties"};
    }

    @Override
    public List<PropertySource<?>> load(String name, Resource saved, @Nullable Charset encoding) throws IOException {
        SettingsFile file = SettingsFile.read(saved, encoding, true);
        for (String document : DOCUMENT.split(file.text(), -1)) {
            new UniqueEntries(file.getDescription()).load(new StringReader(document));
        }
        return super.load(name, file, StandardCharsets.UTF_8);
    }

    /**
     * Rejects a list index that appears twice in a document, such as a copied {@code flom.access.rules[0]}. The second
     * entry would silently replace the first.
     */
    private static final class UniqueEntries extends Properties {
        private static final long serialVersionUID = 1L;

        private final String file;

        UniqueEntries(String file) {
            this.file = file;
        }

        @Override
        public synchronized @Nullable Object put(Object name, Object value) {
            Object before = super.put(name, value);
            if (before != null && !before.equals(value) && name.toString().matches("flom\\..*]")) {
                throw new StartException(file + " has " + name
                        + " twice, with different values; use each index only once: [0], [1] and so on");
            }
            return before;
        }
    }
}
