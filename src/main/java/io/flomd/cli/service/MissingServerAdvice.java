package io.flomd.cli.service;

import io.flomd.cli.options.CommandSettings;
import io.flomd.client.FlomException;
import io.flomd.client.ServerUnavailableException;

/** Says how to go on when no server was found, and none was asked for. */
public final class MissingServerAdvice {
    private MissingServerAdvice() {}

    /** Returns the text to append to the failure's message. It is empty if there is nothing to add. */
    public static String of(CommandSettings settings, FlomException failure) {
        if (!(failure instanceof ServerUnavailableException)) {
            return "";
        } else if (settings.isRestartingAtPort) {
            return "; the server at " + DefaultServer.loopback(settings)
                    + " has stopped or is restarting; start it, or wait for it with -a " + ServiceHttp.LOOPBACK;
        } else if (settings.expectsNoServer) {
            return "; none answers at " + DefaultServer.loopback(settings) + " either; "
                    + (settings.canUseTemporaryServer()
                            ? "start flomd, specify a server with -a HOST, or add -d 5s for locks on this host alone"
                            : "start flomd, or specify a server with -a HOST");
        }
        // This only states the rule. During an outage, the advice to add -d would lead to a second lock table.
        boolean mayExpectStart = settings.hasAddress
                && !settings.hasDaemonLifespan
                && settings.canUseTemporaryServer()
                && (settings.unicastAddress == null || ServerStarter.isLocalHost(settings.unicastAddress));
        return mayExpectStart ? "; flom starts a temporary server only with -d or Lifespan" : "";
    }
}
