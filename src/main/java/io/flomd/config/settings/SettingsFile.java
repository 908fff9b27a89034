package io.flomd.config.settings;

import io.flomd.text.EscapedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.util.FileCopyUtils;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** The contents of a settings file, converted from its original encoding to UTF-8 without a byte order mark. */
final class SettingsFile extends ByteArrayResource {
    private final Resource saved;

    private SettingsFile(Resource saved, String text) {
        super(text.getBytes(StandardCharsets.UTF_8));
        this.saved = saved;
    }

    /**
     * Reads the whole file into memory, because it may be a pipe that can be read only once.
     *
     * @param encoding the encoding that the user specified, or null to detect UTF-8 or UTF-16
     * @param mayBeLatin1 whether to read lines that are not valid UTF-8 as Latin-1, because a file that was edited on
     *     several systems can mix both
     * @throws StartException if the file cannot be decoded or is a directory. Container engines create a directory if a
     *     file that should be mounted is missing
     */
    static SettingsFile read(Resource saved, @Nullable Charset encoding, boolean mayBeLatin1) throws IOException {
        if (saved.isFile() && saved.getFile().isDirectory()) {
            throw new StartException(EscapedText.of(saved.getDescription() + " is a directory, not a file"));
        }
        byte[] bytes = saved.getContentAsByteArray();
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        try (Reader text = encoding == null ? new UnicodeReader(in) : new InputStreamReader(in, encoding)) {
            return new SettingsFile(saved, FileCopyUtils.copyToString(text));
        } catch (CharacterCodingException e) {
            if (mayBeLatin1) {
                Stream<String> lines = new String(bytes, StandardCharsets.ISO_8859_1).lines();
                return new SettingsFile(
                        saved, lines.map(SettingsFile::utf8IfValid).collect(Collectors.joining("\n")));
            }
            throw new StartException(
                    EscapedText.of(saved.getDescription() + " is not valid UTF-8: save it as UTF-8"), e);
        }
    }

    private static String utf8IfValid(String latin1) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(latin1))
                    .toString();
        } catch (CharacterCodingException e) {
            return latin1;
        }
    }

    String text() {
        return new String(getByteArray(), StandardCharsets.UTF_8);
    }

    @Override
    public String getDescription() {
        return saved.getDescription();
    }
}
