package io.flomd.benchmark;

import io.flomd.benchmark.LoadPrograms.Answers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the throughput of HTTP lease requests with that of the server's cheapest responses: a liveness probe and a
 * 404. Each client acquires its own lock with one request and releases it with the next. The kinds of request
 * alternate, so that background load affects them equally.
 *
 * <p>Usage: {@code LeaseLoad flomd.jar [rounds [seconds]]}
 */
public final class LeaseLoad {
    private static final int CLIENTS = 16;
    private static final int WARM_UP_ANSWERS = 200_000;

    private LeaseLoad() {}

    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
        double seconds = arguments.length > 2 ? Double.parseDouble(arguments[2]) : 2;
        LoadPrograms programs = new LoadPrograms();
        Map<String, List<Answers>> all = new LinkedHashMap<>();
        for (String what : List.of("/actuator/health/liveness", "/api/v1/nothing", "leases")) {
            all.put(what, new ArrayList<>());
        }
        try (ServerProcess server = new ServerProcess(arguments[0])) {
            LoadTarget target = new LoadTarget("flomd", "http", server.pid(), server.httpPort(), true, server);
            for (String what : all.keySet()) {
                for (double answers = 0; answers < WARM_UP_ANSWERS; ) {
                    answers += programs.ask(target, what, CLIENTS, 1).count();
                }
            }
            for (int round = 0; round < rounds; round++) {
                for (Map.Entry<String, List<Answers>> kind : all.entrySet()) {
                    kind.getValue().add(programs.ask(target, kind.getKey(), CLIENTS, seconds));
                }
            }
        }
        double cheapest = all.values().stream()
                .mapToDouble(answers -> SideBySide.median(answers, Answers::perSecond))
                .max()
                .orElseThrow();
        all.forEach((what, answers) -> System.out.printf(
                "%-26s %7.0f answers/s, %.2f of the most, %4.0f us of a processor each%n",
                what,
                SideBySide.median(answers, Answers::perSecond),
                SideBySide.median(answers, Answers::perSecond) / cheapest,
                SideBySide.median(answers, Answers::cpuMicros)));
    }
}
