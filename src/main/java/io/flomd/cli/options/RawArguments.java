package io.flomd.cli.options;

import io.flomd.cli.terminal.CommandFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Restores the command line as the user typed it.
 *
 * <p>The JVM replaces characters that the locale cannot decode: everything but ASCII in the C locale of cron, and
 * invalid UTF-8 in other locales. Linux still has the original bytes, which this class decodes as UTF-8. Each invalid
 * byte becomes a lone low surrogate, {@code U+DC00} plus its value, which valid text never contains.
 */
public final class RawArguments {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final char ESCAPE = '\uDC00';
    private static final char REPLACEMENT = '\uFFFD';

    private RawArguments() {}

    public static String[] of(String[] args) {
        String encoding = System.getProperty("sun.jnu.encoding", "");
        boolean asciiOnly = encoding.equals("ANSI_X3.4-1968") || encoding.equals("US-ASCII");
        if (!mayBeDamaged(args, asciiOnly)) {
            return args;
        }
        try {
            return lastWords(Files.readAllBytes(COMMAND_LINE), args);
        } catch (IOException systemWithoutProc) {
            return args;
        }
    }

    private static boolean mayBeDamaged(String[] args, boolean asciiOnly) {
        for (String arg : args) {
            for (int i = 0; i < arg.length(); i++) {
                char c = arg.charAt(i);
                if (c == REPLACEMENT || (asciiOnly && (c == '?' || c > 0x7F))) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Decodes the program's arguments from the raw command line.
     *
     * @param commandLine the JVM's whole command line, with a zero byte after each word
     */
    static String[] lastWords(byte[] commandLine, String[] args) {
        List<byte[]> words = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < commandLine.length; i++) {
            if (commandLine[i] == 0) {
                words.add(Arrays.copyOfRange(commandLine, from, i));
                from = i + 1;
            }
        }
        if (words.size() < args.length) {
            return args;
        }
        String[] result = new String[args.length];
        int first = words.size() - args.length;
        for (int i = 0; i < args.length; i++) {
            result[i] = decode(words.get(first + i));
        }
        return result;
    }

    private static String decode(byte[] word) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(word);
        CharBuffer text = CharBuffer.allocate(word.length);
        for (CoderResult result = decoder.decode(bytes, text, true);
                result.isError();
                result = decoder.decode(bytes, text, true)) {
            for (int i = 0; i < result.length(); i++) {
                text.put((char) (ESCAPE + (bytes.get() & 0xFF)));
            }
        }
        return text.flip().toString();
    }

    /** Rejects invalid UTF-8 in the words before the given index. */
    public static void requireText(String[] words, int end) throws CommandFailure {
        for (int number = 1; number <= end; number++) {
            String word = words[number - 1];
            for (int i = 0; i < word.length(); i++) {
                boolean pair = i > 0 && Character.isHighSurrogate(word.charAt(i - 1));
                if (Character.isLowSurrogate(word.charAt(i)) && !pair) {
                    throw CommandFailure.error("option parsing failed: argument " + number + " is not valid UTF-8");
                }
            }
        }
    }
}
