package io.flomd.benchmark;

import java.lang.management.ManagementFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/**
 * An empty Spring Boot application. Once it has started, it prints the CPU time of its main thread in nanoseconds and
 * exits.
 */
@EnableAutoConfiguration
public class SmallBoot {
    static final String STARTED = "started ";

    public static void main(String[] arguments) {
        SpringApplication.run(SmallBoot.class, arguments);
        System.out.println(STARTED + ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
        Runtime.getRuntime().halt(0);
    }
}
