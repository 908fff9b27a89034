package io.flomd.client;

/** The observer of a client that has no other. Without it, a mistyped address would mean minutes of silence. */
final class OutageLog implements ClientObserver {
    @Override
    public void onWaitingForServer(String message) {
        warn(message);
    }

    @Override
    public void onUnconfirmedRelease(String message) {
        warn(message);
    }

    static void warn(String message) {
        System.getLogger(FlomClient.class.getName()).log(System.Logger.Level.WARNING, message);
    }

    @Override
    public boolean seesMessages() {
        return false;
    }
}
