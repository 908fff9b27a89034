package io.flomd.client;

import java.util.LinkedHashSet;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** Generates ordinary and unusual texts for use as lock names. */
final class RandomLockNames {
    private static final String[] WORDS = {
        "report", "Nightly", "db1", "a", "x-2", "order_42", "t\u00e4glich", "\u65e5\u672c", "", "v1.2", "100%", "%2F"
    };
    private static final String[] TOP = {"com", "org", "example", "local", "sh"};
    /** Characters that need special treatment in names, including unpaired surrogates. */
    private static final String SPECIAL =
            "/\\%~[]._- \n\0\t\u007f\u0085\u00a0\u2028\u202e\u00df\ud834\udd1e\ud800\udc00aZ09'\"&<";

    private RandomLockNames() {}

    /** Returns about this many distinct, non-empty texts. */
    static Set<String> texts(Random random, int count) {
        Set<String> texts = new LinkedHashSet<>();
        while (texts.size() < count) {
            texts.add(text(random));
        }
        texts.remove("");
        return texts;
    }

    private static String text(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> word(random) + "." + word(random) + "." + word(random);
            case 1 -> "/" + word(random) + "/" + word(random) + "/" + random.nextInt();
            case 2 -> new UUID(random.nextLong(), random.nextLong()).toString();
            case 3 -> word(random) + random.nextInt(99) + "@" + word(random) + "." + top(random);
            case 4 -> "https://" + word(random) + "." + top(random) + "/" + word(random) + "?id=" + random.nextInt();
            case 5 -> "_s_" + word(random) + "[" + random.nextInt(9) + "]";
            case 6 -> special(random, random.nextInt(12));
            default -> special(random, random.nextInt(400));
        };
    }

    private static String word(Random random) {
        return WORDS[random.nextInt(WORDS.length)];
    }

    private static String top(Random random) {
        return TOP[random.nextInt(TOP.length)];
    }

    private static String special(Random random, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            boolean any = random.nextInt(10) == 0;
            text.append(any ? (char) random.nextInt(0x10000) : SPECIAL.charAt(random.nextInt(SPECIAL.length())));
        }
        return text.toString();
    }
}
