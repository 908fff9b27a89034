import io.flomd.client.*;

/** A service name selects a server in discovery, and is refused together with the address of a server. */
public class Services {
    public static void main(String[] server) throws Exception {
        int port = Integer.parseInt(server[1]);
        ServerAddress group = new ServerAddress.Multicast("239.255.0.1", port);
        System.out.println(ClientSettings.of(group).serviceName());
        System.out.println(ClientSettings.builder(group).serviceName("production").build().serviceName());
        try {
            ClientSettings.builder(new ServerAddress.Tcp(server[0], port)).serviceName("production").build();
        } catch (IllegalArgumentException e) {
            System.out.println("needs a multicast group");
        }
    }
}
