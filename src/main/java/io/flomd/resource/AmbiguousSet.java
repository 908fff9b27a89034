package io.flomd.resource;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detects set names that look like the name of a file, host or class, because the user probably means a single lock.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class AmbiguousSet {
    /** Common file extensions and top-level domains. */
    private static final Set<String> ENDINGS = words(
            "bak bash bat bin cfg class cmd conf config cron csv dat db dump env exe gz html img ini iso jar java js json key",
            "ksh lck lock log md old out pem php pid pl properties py rb run service sh sock sql sqlite tar temp tgz timer",
            "tmp toml ts txt war xml xz yaml yml zip zsh",
            "app biz cloud com corp dev edu example gov home info internal invalid io lan local localdomain mil net org",
            "private test at au be br ca ch cn cz de dk es eu fi fr ie in it jp kr mx nl no nz pt ru se uk us");

    /** Common first segments of Java package names. */
    private static final Set<String> BEGINNINGS = words("com org net io");

    private AmbiguousSet() {}

    private static Set<String> words(String... lines) {
        return new TreeSet<>(List.of(String.join(" ", lines).split(" ")));
    }

    /**
     * If the name is a set that the user probably meant as a single lock, returns the number of its elements. Otherwise
     * returns 0.
     */
    public static int elements(ResourceName name) {
        int elements = name.type() == ResourceType.SET ? name.text().split("\\.", -1).length : 0;
        return elements == 2 || looksLikeFileOrHost(name) ? elements : 0;
    }

    /** Whether the name is a set that ends like the name of a file or host, or begins like that of a class. */
    public static boolean looksLikeFileOrHost(ResourceName name) {
        String[] elements = name.text().toLowerCase(Locale.ROOT).split("\\.", -1);
        return name.type() == ResourceType.SET
                && (ENDINGS.contains(elements[elements.length - 1]) || BEGINNINGS.contains(elements[0]));
    }
}
