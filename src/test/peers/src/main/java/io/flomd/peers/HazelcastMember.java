package io.flomd.peers;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;

/** Runs a Hazelcast server on loopback with discovery disabled. Usage: {@code HazelcastMember PORT} */
final class HazelcastMember {
    private HazelcastMember() {}

    public static void main(String[] arguments) {
        int port = Integer.parseInt(arguments[0]);
        Config config = new Config();
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.socket.bind.any", "false");
        config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + port);
        Hazelcast.newHazelcastInstance(config);
    }
}
