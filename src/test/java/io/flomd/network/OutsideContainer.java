package io.flomd.network;

import java.util.List;

/**
 * Hides the signs of a container in which the tests may run. A server in a container never trusts a reboot, so a test
 * of reboots would otherwise depend on where it runs. For the same reason, the host gets a network card, whose address
 * is in the variable {@code CARD_ADDRESS} or else the same on all hosts.
 */
public final class OutsideContainer {
    /**
     * The words that precede a command on a {@link Host}, where each program has its own mount namespace. The process
     * keeps its id, and thus the edited list of mounts, when it becomes the command.
     */
    public static final List<String> WRAPPER = List.of("sh", "-ec", """
        mount -t tmpfs tmpfs /run
        sed -e '\\| /etc/hostname |d' -e 's|^[^ ]* / [^ ]*|/dev/root / ext4|' /proc/$$/mounts >/run/mounts
        mount --bind /run/mounts /proc/$$/mounts
        mount -t tmpfs tmpfs /sys/class/net
        mkdir -p /sys/class/net/eth0/device
        echo "${CARD_ADDRESS:-02:00:00:00:00:01}" >/sys/class/net/eth0/address
        exec env -u container -u KUBERNETES_SERVICE_HOST "$@"
        """, "sh");

    private OutsideContainer() {}
}
