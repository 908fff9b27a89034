package io.flomd.config;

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

/** Settings file in UTF-8 without a byte order mark, however it was saved. */
final class SavedFile extends ByteArrayResource {
    private final Resource saved;

    private SavedFile(Resource saved, String text) {
        super(text.getBytes(StandardCharsets.UTF_8));
        this.saved = saved;
    }

    /**
     * Reads a file once, because a pipe cannot be read again.
     *
     * @param encoding encoding that the user has named; null for UTF-8, or UTF-16 with a byte order mark
     * @param mayBeLatin1 whether lines that are not UTF-8 are Latin-1, as after editing on several systems
     * @throws StartException if it is not text, or a directory, which container engines create in place of a missing
     *     file
     */
    static SavedFile read(Resource saved, @Nullable Charset encoding, boolean mayBeLatin1) throws IOException {
        if (saved.isFile() && saved.getFile().isDirectory()) {
            throw new StartException(EscapedText.of(saved.getDescription() + " is a directory and no file"));
        }
        byte[] bytes = saved.getContentAsByteArray();
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        try (Reader text = encoding == null ? new UnicodeReader(in) : new InputStreamReader(in, encoding)) {
            return new SavedFile(saved, FileCopyUtils.copyToString(text));
        } catch (CharacterCodingException e) {
            if (mayBeLatin1) {
                Stream<String> lines = new String(bytes, StandardCharsets.ISO_8859_1).lines();
                return new SavedFile(saved, lines.map(SavedFile::utf8IfValid).collect(Collectors.joining("\n")));
            }
            throw new StartException(EscapedText.of(saved.getDescription() + " is not UTF-8: save it as such"), e);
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
