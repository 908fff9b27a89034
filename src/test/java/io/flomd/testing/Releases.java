package io.flomd.testing;

/** Names the releases from which the upgrade tests start. */
public final class Releases {
    /** The commit of the latest release. */
    public static final String LATEST = "7d5adb1";

    /** The highest table level of the latest release. The current build supports the same one or a higher one. */
    public static final int LATEST_TABLE_LEVEL = 7;

    private Releases() {}
}
