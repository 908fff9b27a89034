package io.flomd.network.matrix;

/** How the servers of a cell are started. */
enum Launch {
    /** The test states the storage, the addresses and the tokens of each server. */
    CONFIGURED,
    /** {@code java -jar}, with the README's one option for clients on other hosts. */
    JAR,
    /** {@code docker run}, with a named volume and no settings. */
    IMAGE,
    /** {@code helm install}, with no values except the image. */
    CHART
}
