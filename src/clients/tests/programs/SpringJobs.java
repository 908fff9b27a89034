import io.flomd.client.FlomClient;
import io.flomd.client.JobFailedException;
import io.flomd.client.LockLostException;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.OncePer;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/** Makes the calls of job_callers.py, each in a thread of a Spring Boot application. The argument is the server. */
@EnableAutoConfiguration
public class SpringJobs {
    /** The test generates an implementation for each combination of the attributes of {@code Locked}. */
    public interface Job {
        void run(String name, Runnable work);
    }

    private static final Map<String, Thread> THREADS = new ConcurrentHashMap<>();
    private static final Map<String, String> ENDINGS = new ConcurrentHashMap<>();

    public static void main(String[] args) {
        // The configuration name keeps the application from reading the server's application.yml.
        String[] settings = {
            "--flom.client.server=" + args[0], "--spring.config.name=jobs", "--spring.main.banner-mode=off"
        };
        ApplicationContext context = SpringApplication.run(SpringJobs.class, settings);
        emit("0", "ready", "");
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
            String[] words = input.nextLine().split(" ");
            String number = words[1];
            if (words[0].equals("call")) {
                THREADS.put(number, new Thread(() -> report(context, words)));
                THREADS.get(number).start();
            } else if (words[0].equals("interrupt")) {
                THREADS.get(number).interrupt();
            } else {
                ENDINGS.put(number, words[0]);
                LockSupport.unpark(THREADS.get(number));
            }
        }
    }

    private static void report(ApplicationContext context, String[] words) {
        try {
            call(context, words);
            emit(words[1], Thread.interrupted() ? "interrupted" : "returned", "");
        } catch (Exception e) {
            emit(words[1], outcomeOf(e), e.toString());
        }
    }

    private static void call(ApplicationContext context, String[] words) throws Exception {
        Runnable work = () -> work(words[1]);
        if (words[4].equals("-")) {
            Job job = (Job) context.getAutowireCapableBeanFactory().createBean(Class.forName(words[8]));
            job.run(words[2].substring(1), work);
        } else {
            // The annotation has no run ID, so an application uses the starter's client for one.
            OncePer once = OncePer.period(words[3]).withRunId(words[4]).withRetries(Integer.parseInt(words[5]));
            LockRequest request = LockRequest.ofText(words[2]);
            if (!words[6].equals("-")) {
                request = request.waitingAtMost(Duration.ofSeconds(Long.parseLong(words[6])));
            }
            context.getBean(FlomClient.class).runOnce(request, once, lock -> work.run());
        }
    }

    /** Returns when it is interrupted, as Java code does. */
    private static void work(String number) {
        emit(number, "working", "");
        while (!ENDINGS.containsKey(number) && !Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        if ("raise".equals(ENDINGS.get(number))) {
            throw new ArithmeticException();
        }
    }

    private static String outcomeOf(Exception e) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
        if (e instanceof JobFailedException) {
            return "job-failed";
        } else if (e instanceof LockNotAcquiredException) {
            return "busy";
        } else if (e instanceof LockLostException) {
            return "lost";
        } else if (e instanceof ArithmeticException) {
            return "own-error";
        } else if (cause instanceof InterruptedException || Thread.interrupted()) {
            return "interrupted";
        }
        return cause instanceof IllegalArgumentException ? "refused" : e.getClass().getName();
    }

    private static void emit(String number, String event, String message) {
        String text = message.replaceAll("[\"\\\\\\p{Cntrl}]", "'");
        System.out.println("{\"call\": " + number + ", \"event\": \"" + event + "\", \"message\": \"" + text + "\"}");
    }
}
