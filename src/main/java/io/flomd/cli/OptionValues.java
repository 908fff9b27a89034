package io.flomd.cli;

import io.flomd.flomconf.FlomConf;
import io.flomd.flomconf.FlomConfKey;
import io.flomd.flomconf.InvisibleCharacterCheck;
import io.flomd.resource.EscapedText;
import io.flomd.wire.ReturnCode;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Values of the command line. */
final class OptionValues extends SettingValues {
    private static final List<FlomConfKey> SERVERS =
            List.of(FlomConfKey.SOCKET_NAME, FlomConfKey.UNICAST_ADDRESS, FlomConfKey.MULTICAST_ADDRESS);

    private final CommandOptions options;

    OptionValues(CommandSettings settings, Output output) {
        super(settings, output);
        this.options = settings.options;
    }

    @Override
    void apply() throws CommandFailure {
        for (FlomConfKey key : SERVERS) {
            if (has(key)) {
                // An option that names a server replaces all servers that files name.
                settings.socketName = null;
                settings.unicastAddress = null;
                settings.multicastAddress = null;
            }
        }
        super.apply();
        for (String name : list(FlomConfKey.RESOURCE_NAME)) {
            String doubt = InvisibleCharacterCheck.of(name);
            if (doubt != null) {
                output.err("Warning: the name is '" + EscapedText.of(name) + "', with " + doubt);
            }
        }
        String progress = options.value("progress");
        settings.progress = progress == null ? null : FlomConf.yesNo(progress);
        if (progress != null && settings.progress == null) {
            throw invalid("progress");
        }
        statuses();
        settings.keepsAfterSuccess = choice("keep-if", "always", "success");
        settings.runsWithoutServer = choice("without-server", "fail", "run");
        settings.underKey = options.value("under");
        // Scripts with --daemon-lifespan=0 expect an immediate failure if there is no server.
        settings.looksForServer = !Integer.valueOf(0).equals(options.number("daemon-lifespan"))
                || options.value("reconnect-timeout") != null;
        if (settings.leaseMillis > 0 || namesLease()) {
            new LeaseValues(settings).apply();
        }
    }

    private void statuses() throws CommandFailure {
        if (options.has("busy-status")
                && ExitCase.read("busy=" + options.value("busy-status"), settings.statuses) != null) {
            throw invalid("busy-status");
        }
        for (String list : options.values("status")) {
            String mistake = ExitCase.read(list, settings.statuses);
            if (mistake != null) {
                throw CommandFailure.error(message("status", mistake))
                        .because(
                                "a status is CASE=NUMBER with a number of 0 to 255, as busy=0,no-server=75; the cases are busy,"
                                        + " no-server, lost and replaced, with --show NAME also held, kept and free");
            }
        }
    }

    /** Whether an option has the second of its two values, the first of which is the default. */
    private boolean choice(String option, String first, String second) throws CommandFailure {
        String value = options.value(option);
        if (value != null && !value.equals(first) && !value.equals(second)) {
            throw CommandFailure.error(message(option, value))
                    .because("--" + option + " is " + first + " or " + second);
        }
        return second.equals(value);
    }

    private boolean namesLease() {
        return options.has("lease")
                || options.has("keep")
                || options.has("keep-if")
                || options.has("hold")
                || options.has("take")
                || options.has("take-over")
                || options.has("release-key");
    }

    /**
     * Returns the name of the option with this key, without its dashes; empty for {@code --lease}, which has a unit.
     */
    private static String option(FlomConfKey key) {
        return switch (key) {
            case IGNORED_SIGNALS -> "ignore-signal";
            case LEASE -> "";
            default -> key.name().toLowerCase(Locale.ROOT).replace('_', '-');
        };
    }

    @Override
    boolean has(FlomConfKey key) {
        return options.has(option(key));
    }

    @Override
    @Nullable
    String text(FlomConfKey key) throws CommandFailure {
        String text = options.value(option(key));
        if (text != null && text.isBlank() && SERVERS.contains(key)) {
            // Java would resolve the value of an unset variable to this host.
            throw invalid(key, "");
        }
        return text;
    }

    @Override
    @Nullable
    Integer integer(FlomConfKey key) throws CommandFailure {
        Integer number = options.number(option(key));
        if (key == FlomConfKey.RESOURCE_QUANTITY && number != null && number < 0) {
            output.err("Resource quantity ignored because negative values (" + number + ") are meaningless");
            return null;
        }
        return number;
    }

    @Override
    @Nullable
    Boolean yesNo(FlomConfKey key) throws CommandFailure {
        String value = options.value(option(key));
        if (value == null) {
            return has(key) ? Boolean.TRUE : null;
        }
        Boolean yes = FlomConf.yesNo(value);
        if (yes == null) {
            throw invalid(key, "");
        }
        return yes;
    }

    @Override
    Collection<String> list(FlomConfKey key) {
        return options.values(option(key));
    }

    /** Creates the error that FLoM has for this option. */
    @Override
    CommandFailure invalid(FlomConfKey key, String allowed) {
        String option = option(key);
        String value = String.valueOf(options.value(option));
        return switch (key) {
            case RESOURCE_NAME -> invalidName();
            case RESOURCE_CREATE, TLS_CHECK_PEER_ID -> CommandFailure.error(message(option, value), null);
            case TLS_CERTIFICATE, TLS_PRIVATE_KEY, TLS_CA_CERTIFICATE ->
                CommandFailure.error(option + ": '" + value + "' is not a valid value");
            case SOCKET_NAME ->
                value.isBlank() ? invalid(option) : invalidFor(option, value, ReturnCode.BUFFER_OVERFLOW);
            case MOUNT_POINT_VFS -> invalidFor(option, value, ReturnCode.OPENDIR_ERROR);
            default -> invalid(option);
        };
    }

    /** Creates the error for the first invalid name. */
    private CommandFailure invalidName() {
        String name = "";
        String mistake = null;
        for (String one : list(FlomConfKey.RESOURCE_NAME)) {
            if (mistake == null) {
                name = one;
                mistake = CommandSettings.mistakeIn(one);
            }
        }
        return CommandFailure.error(
                        "ERROR: '" + name + "' is "
                                + (name.equals(CommandSettings.DEFAULT_RESOURCE)
                                        ? "a reserved resource name and can not be set by user"
                                        : "not a valid name for a resource"),
                        "flom_config_set_resource_name: ret_cod=-14")
                .because(String.valueOf(mistake));
    }

    private CommandFailure invalid(String option) {
        return CommandFailure.error(message(option, String.valueOf(options.value(option))));
    }

    private static String message(String option, String value) {
        return option + ": '" + EscapedText.of(value) + "' is an invalid value";
    }

    private CommandFailure invalidFor(String option, String value, ReturnCode code) {
        output.err(message(option, value));
        return CommandFailure.error("flom_client_connect: ret_cod=" + code.code() + " (" + code.text() + ")");
    }
}
