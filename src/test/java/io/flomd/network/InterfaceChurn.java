package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientObserver;
import io.flomd.client.Discovery;
import io.flomd.client.DiscoverySettings;
import io.flomd.client.ServerAddress;
import io.flomd.discovery.DiscoveryResponder;
import io.flomd.discovery.TableClaim;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/**
 * A program that runs a discovery responder and changes the interfaces of its host at random. After each change, the
 * responder must list exactly the usable interfaces, and answer on each of them. Arguments: group, seed and number of
 * changes.
 */
final class InterfaceChurn {
    private static final int MAX_INTERFACES = 8;

    private final List<String> names = new ArrayList<>();
    private final Set<String> down = new HashSet<>();
    private final String group;
    private final Random random;

    private InterfaceChurn(String group, long seed) {
        this.group = group;
        this.random = new Random(seed);
    }

    public static void main(String[] arguments) {
        new InterfaceChurn(arguments[0], Long.parseLong(arguments[1])).run(Integer.parseInt(arguments[2]));
    }

    private void run(int changes) {
        DiscoveryResponder responder = new DiscoveryResponder(
                new DiscoveryResponder.Settings(
                        group, 28_015, "", "", "", 1024, 10_000, 10_000, 10_000, Duration.ofMillis(20)),
                () -> new InetSocketAddress(28_015),
                new TableClaim(() -> null, () -> null, why -> {}),
                source -> true,
                outcome -> {},
                Throwable::printStackTrace);
        responder.start();
        for (int step = 1; step <= changes; step++) {
            change(step);
            List<String> usable =
                    names.stream().filter(name -> !down.contains(name)).toList();
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(10))
                    .untilAsserted(() -> assertThat(responder.status().interfaces())
                            .filteredOn(name -> !name.equals("lo"))
                            .containsExactlyInAnyOrderElementsOf(usable));
            for (String name : usable) {
                await("an answer on " + name)
                        .atMost(Duration.ofMinutes(1))
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptions()
                        .until(() -> answersOn(name));
            }
        }
        responder.stop();
        System.out.println("checked " + changes + " changes");
    }

    private boolean answersOn(String name) throws SocketException {
        return new Discovery(
                                new ServerAddress.Multicast(group, 28_015),
                                Objects.requireNonNull(NetworkInterface.getByName(name)),
                                new DiscoverySettings(1, Duration.ofMillis(100), 1),
                                ClientObserver.NONE)
                        .find()
                != null;
    }

    private void change(int step) {
        int slot = random.nextInt(MAX_INTERFACES);
        if (slot >= names.size()) {
            add("if" + step, step);
            return;
        }
        String name = names.get(slot);
        switch (random.nextInt(5)) {
            case 0 -> remove(name);
            case 1 -> {
                remove(name);
                add(name, step);
            }
            case 2 -> {
                ip("link set " + name + " down", "link set " + name + " name if" + step);
                names.set(slot, "if" + step);
                configure("if" + step, step);
            }
            case 3 -> configure(name, step);
            default -> {
                ip("link set " + name + " down");
                down.add(name);
            }
        }
    }

    private void add(String name, int step) {
        if (random.nextBoolean()) {
            ip("link add " + name + " type bridge mcast_snooping 0");
        } else {
            ip(
                    "link add " + name + " type veth peer name peer" + step,
                    "link set peer" + step + " addrgenmode none",
                    "link set peer" + step + " up");
        }
        names.add(name);
        configure(name, step);
    }

    private void configure(String name, int step) {
        String address = group.contains(":") ? "fd78:" + step + "::1/64 nodad" : "10.78." + step + ".1/24";
        ip("addr flush dev " + name, "addr add " + address + " dev " + name, "link set " + name + " up");
        down.remove(name);
    }

    private void remove(String name) {
        ip("link del " + name);
        names.remove(name);
    }

    private static void ip(String... commands) {
        for (String command : commands) {
            System.out.println(command);
            Commands.run(List.of(("ip " + command).split(" ", -1)));
        }
    }
}
