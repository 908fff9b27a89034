package io.flomd.network.matrix;

/** A rule that was broken for one client. */
record Finding(Client client, Violation violation) {
    @Override
    public String toString() {
        return Cell.word(client) + ": " + violation;
    }
}
