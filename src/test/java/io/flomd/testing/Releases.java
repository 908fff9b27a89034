package io.flomd.testing;

/** Names the release from which the upgrade tests start. */
public final class Releases {
    /** The commit of the latest release. */
    public static final String LATEST = "72a7151";

    private Releases() {}
}
