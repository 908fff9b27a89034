package io.flomd.cli;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An option of the command line.
 *
 * @param shortName one letter, or empty
 * @param argument as in the help, with its equals sign or blank; empty for a flag, in brackets if it is optional
 */
record CommandOption(String shortName, String longName, String argument) {
    /** All options, in the order of the help. */
    private static final String TABLE = """
            -h, --help | Show this help and exit
            -v, --version | Print version and exit
            -V, --verbose | Print the configuration and what happens
            -c, --config-file=FILE | Configuration file, read after the system's and the user's
            -r, --resource-name=NAME | What to lock: /any-text is one lock; repeated, all or none
            -o, --resource-timeout=MILLIS | Limit of the wait for the lock: <0 none, 0 do not wait
            --busy-status=NUMBER | Exit status when the lock is busy (98)
            --status=CASE=N | Exit status when busy, no-server, lost or replaced; with --show NAME: held, kept, free
            --progress=yes|no | Say who has the lock while waiting (yes on a terminal, and if CI is set)
            --quiet | Say nothing when the lock is busy
            -q, --resource-quantity=NUMBER | Units of a numeric resource, or elements of a set
            -e, --resource-create=yes|no | Create the resource if it does not exist
            -i, --resource-idle-lifespan=MILLIS | Time for which an unused resource is kept
            -l, --lock-mode=MODE | NL, CR, CW, PR, PW or EX, or its long name
            --element=NAME | Element of a set to lock, instead of any free one
            --priority=NUMBER | 0 to 9: waiting requests with a higher one go first (0)
            --group=GROUP | End the waiting requests of the same group: only the newest one waits
            --reason=TEXT | Why: others see it. --release needs it
            --name-hint=yes|no | Say so when the name of a set looks like that of one thing (yes)
            --lease[=MILLIS] | Keep the lock for so long without a server, so that it survives a restart (30s)
            --keep=MILLIS | Let nobody else have the lock for so long, however short the command is
            --keep-if=success | Count --keep only after a command that ended with status 0
            --hold=MILLIS | End the command after so long, and free the lock
            --take[=MILLIS] | Run no command: hold the lock for so long at most, and print a key to it (1h)
            --extend=KEY=MILLIS | Hold the lock of --take for so long from now
            --release-key=KEY | Release the lock of --take
            --without-server=run|fail | Run the command without a lock if no server answers (fail)
            --under=KEY | Run the command under the lock of --take, on its name or a path below
            -s, --socket-name=PATH | Unix domain socket of the server
            -d, --daemon-lifespan=MILLIS | Life of a server started by this command: 0 never start one, <0 for ever
            -a, --unicast-address=HOST | Host of the server, or HOST[:PORT],HOST[:PORT]... of a cluster
            -p, --unicast-port=NUMBER | TCP port of the server
            -A, --multicast-address=HOST | Multicast group to ask for a server
            -P, --multicast-port=NUMBER | UDP port of the multicast group
            -m, --mount-point-vfs=DIR | Accepted for compatibility; the service shows its state over HTTP
            -n, --network-interface=NAME | Interface of discovery and of link-local addresses
            -D, --discovery-attempts=NUMBER | Queries before discovery gives up
            -I, --discovery-timeout=MILLIS | Wait for an answer to each query
            --discovery-ttl=NUMBER | Time to live of queries
            --tcp-keepalive-time=SECONDS | Silence before keepalive probes
            --tcp-keepalive-intvl=SECONDS | Time between keepalive probes
            --tcp-keepalive-probes=NUMBER | Unanswered probes that end a connection
            --heartbeat=MILLIS | Time between questions whether the server is there; 0 for none (20s)
            --reconnect-timeout=MILLIS | How long a wait goes on without a server when its own has ended (120000)
            --tls-certificate=FILE | Certificate of this peer (PEM)
            --tls-private-key=FILE | Private key of this peer (PEM)
            --tls-ca-certificate=FILE | Certificate of the authority (PEM)
            --tls-check-peer-id=yes|no | Compare the peer's machine id with its certificate
            --ignore-signal=SIGNAL | Signal to ignore while the command runs; may be repeated
            --signal-list | Print the signals and exit
            -t, --daemon-trace-file=FILE | Log file of a server started by this command
            -T, --command-trace-file=FILE | Trace file of this command
            --append-trace-file=yes|no | Append to trace files
            -x, --quiesce-exit | Ask the server to end when whoever holds a lock has finished
            -X, --immediate-exit | Ask the server to end at once
            --unique-id | Print the machine id and exit
            --debug-feature=NAME | Accepted for compatibility; there are none
            --on-lost=continue|terminate | What happens to the command when its lock is lost (terminate)
            --kill-after=MILLIS | Time from the termination of the command to its killing (5000)
            --show [NAME] | Show who holds and awaits the resource, or all resources
            --json | Print what --show shows as JSON
            --mine | Show only what this user holds and awaits from this host
            --watch | Show it again every two seconds
            --console | Print a link to the service's console, with the token to end locks
            --take-over | Take the lock from its holders at once, before all who wait; needs --reason
            --release=NAME|TOKEN | Take the lock of this name or fencing token from its holder
            --show-url=URL | HTTP address of the service for --show, --console and --release
            --replace=GROUP | Deprecated name of --group
            --give-back=KEY | Deprecated name of --release-key""";

    static final List<CommandOption> ALL = all();

    private static List<CommandOption> all() {
        List<CommandOption> all = new ArrayList<>();
        for (String line : TABLE.split("\n", -1)) {
            int name = line.indexOf("--") + 2;
            int argument = name;
            while (Character.isLetter(line.charAt(argument)) || line.charAt(argument) == '-') {
                argument++;
            }
            all.add(new CommandOption(
                    name > 2 ? line.substring(1, 2) : "",
                    line.substring(name, argument),
                    line.substring(argument, line.indexOf(" | "))));
        }
        return all;
    }

    /** Returns the option with this name, or the successor of a deprecated one; null if there is none. */
    static @Nullable CommandOption ofLong(String name) {
        String current = name.equals("replace") ? "group" : name.equals("give-back") ? "release-key" : name;
        for (CommandOption option : ALL) {
            if (option.longName.equals(current)) {
                return option;
            }
        }
        return null;
    }

    static @Nullable CommandOption ofShort(char name) {
        for (CommandOption option : ALL) {
            if (option.shortName.length() == 1 && option.shortName.charAt(0) == name) {
                return option;
            }
        }
        return null;
    }

    boolean isFlag() {
        return argument.isEmpty();
    }

    boolean isArgumentOptional() {
        return argument.contains("[");
    }

    /** Whether the argument must follow an equals sign, because the next word may be the command. */
    boolean isArgumentAttached() {
        return argument.startsWith("[=");
    }

    boolean isNumber() {
        return isMillis() || argument.equals("=SECONDS") || argument.equals("=NUMBER");
    }

    boolean isFileName() {
        return argument.equals("=FILE") || argument.equals("=PATH") || argument.equals("=DIR");
    }

    boolean isMillis() {
        return argument.equals("=MILLIS") || argument.equals("[=MILLIS]");
    }

    static String help() {
        StringBuilder text = new StringBuilder("Usage:\n  flom [OPTION...] [-- command to execute]\n\n");
        for (String line : TABLE.split("\n", -1)) {
            int end = line.indexOf(" | ");
            text.append(String.format("  %-38s %s\n", line.substring(0, end), line.substring(end + 3)));
        }
        return text.append("\nMILLIS are milliseconds, or a time with a unit: 250ms, 1.5s, 10m, 2h, 1d.\n")
                .toString();
    }
}
