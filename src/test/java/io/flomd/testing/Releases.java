package io.flomd.testing;

/** Names the release from which the upgrade tests start. */
public final class Releases {
    /** The commit of the latest release. */
    public static final String LATEST = "14b7b1b";

    private Releases() {}
}
