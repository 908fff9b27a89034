package io.flomd.flomconf;

import io.flomd.fuzz.FuzzHarness;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Fuzzes the parser. Each input must either be parsed or cause a {@link FlomConfException}. Parsed entries must survive
 * being written and read again, and every key must be readable.
 */
class FlomConfFuzzTest extends FuzzHarness {
    @Override
    protected void check(byte[] input) throws Exception {
        String text = new String(input, StandardCharsets.UTF_8);
        FlomConf conf;
        try {
            conf = FlomConf.parse(text, "fuzz");
        } catch (FlomConfException e) {
            require(
                    e.kind() == FlomConfException.Kind.MALFORMED || e.kind() == FlomConfException.Kind.BAD_VALUE,
                    "text is refused for what it says");
            require(e.getMessage().startsWith("fuzz line "), "a refusal names the line");
            return;
        }
        requireSameWhenWritten(conf);
        for (FlomConfKey key : FlomConfKey.values()) {
            ask(conf, key);
        }
    }

    @Override
    protected List<byte[]> seeds() {
        String every = """
                # a comment
                [Trace]
                DaemonTraceFile=/tmp/a b.trace
                Verbose=yes

                [Resource]
                Name=_S_x[3]
                Timeout=-1
                Quantity = 7 of them
                Create=n
                IdleLifespan=3000
                [Monitor]
                IgnoredSignals=SIGHUP; SIGINT;;2
                OnLost=\\skill\\t\\n\\r\\\\
                [Network]
                DiscoveryTTL=255
                TcpKeepaliveTime=0x10
                [TLS]
                TlsCheckPeerId=Y
                """;
        return List.of(
                every.getBytes(StandardCharsets.UTF_8),
                every.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
                "[A]\n k\u2003=\u2003v\u0085\n[A]\nk=\n".getBytes(StandardCharsets.UTF_8),
                "k=v".getBytes(StandardCharsets.UTF_8));
    }

    private static void requireSameWhenWritten(FlomConf conf) throws FlomConfException {
        StringBuilder file = new StringBuilder();
        for (FlomConf.Entry entry : conf.entries()) {
            // The leading space keeps a key that starts with # from being read as a comment.
            file.append('[')
                    .append(entry.section())
                    .append("]\n ")
                    .append(entry.key())
                    .append('=');
            file.append(escaped(entry.value())).append('\n');
        }
        List<FlomConf.Entry> again = FlomConf.parse(file.toString(), "again").entries();
        requireEqual(again.size(), conf.entries().size());
        for (int i = 0; i < again.size(); i++) {
            FlomConf.Entry entry = conf.entries().get(i);
            requireEqual(again.get(i), new FlomConf.Entry(entry.section(), entry.key(), entry.value(), 2 * i + 2));
        }
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\")
                .replace(" ", "\\s")
                .replace("\t", "\\t")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
    }

    private static void ask(FlomConf conf, FlomConfKey key) {
        String text = conf.text(key);
        FlomConf.Entry entry = conf.entry(key);
        requireEqual(text, entry == null || entry.value().isEmpty() ? null : entry.value());
        try {
            require((conf.integer(key) == null) == (entry == null), "a value is a number or refused");
        } catch (FlomConfException e) {
            requireBadValue(e);
        }
        try {
            require((conf.yesNo(key) == null) == (entry == null), "a value is yes or no or refused");
        } catch (FlomConfException e) {
            requireBadValue(e);
        }
        for (String word : conf.list(key)) {
            require(!word.contains(";") && !word.isEmpty() && word.equals(word.strip()), "a list has words");
        }
    }

    private static void requireBadValue(FlomConfException e) {
        requireEqual(e.kind(), FlomConfException.Kind.BAD_VALUE);
    }
}
