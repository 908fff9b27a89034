import io.flomd.client.*;
import java.nio.file.Files;
import java.nio.file.Path;

/** A token is fixed, or it is read from its file whenever it is needed. */
public class Tokens {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        System.out.println(ClientToken.of(null, "fixed").token().get());
        Path file = Files.createTempFile("token", "");
        ClientSettings settings = ClientSettings.builder(address).clientToken(ClientToken.ofFile(null, file)).build();
        for (String token : new String[] {"first", "rotated"}) {
            Files.writeString(file, token);
            System.out.println(settings.clientToken().token().get());
        }
        Files.delete(file);
        try {
            settings.clientToken().token().get();
        } catch (FlomException e) {
            System.out.println(e.code());
        }
    }
}
