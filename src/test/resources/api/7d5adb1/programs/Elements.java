import io.flomd.client.*;
import java.time.Duration;

/** Sets and sequences hand out elements, and take them back. */
public class Elements {
    public static void main(String[] server) throws Exception {
        try (FlomClient client = new FlomClient(ClientSettings.of(new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]))))) {
            LockRequest invoice = LockRequest.of("_S_invoice[1]").keepingUnusedFor(Duration.ofMinutes(1));
            HeldLock first = client.acquire(invoice);
            System.out.println(first.element() + " " + first.rollback());
            HeldLock again = client.acquire(invoice);
            System.out.println(again.element());
            again.release();
            HeldLock next = client.acquire(invoice);
            System.out.println(next.element() + " " + (next.token().getAsLong() > first.token().getAsLong()));
            next.release();
            HeldLock one = client.acquire(LockRequest.of("only.two"));
            HeldLock two = client.acquire(LockRequest.of("only.two"));
            System.out.println(!one.element().equals(two.element()));
        }
    }
}
