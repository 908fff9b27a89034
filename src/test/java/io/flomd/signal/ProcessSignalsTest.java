package io.flomd.signal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessSignalsTest {
    @Test
    void deliversEachSignalOnNewThread() throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        BlockingQueue<Thread> receivers = new LinkedBlockingQueue<>();
        // Use SIGWINCH, which is ignored by default, so that the test disturbs nothing else in this JVM.
        assertThat(ProcessSignals.receive("WINCH", name -> {
                    receivers.add(Thread.currentThread());
                    received.add(name);
                }))
                .isTrue();
        send("WINCH");
        assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("WINCH");
        send("WINCH");
        assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("WINCH");
        // Each signal must be handled on its own thread, so that a blocked handler cannot delay the next signal.
        assertThat(receivers.poll()).isNotSameAs(receivers.poll());
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILL", "SEGV", "NOPE"})
    void refusesToRegisterHandlerForReservedOrUnknownSignal(String name) {
        assertThat(ProcessSignals.receive(name, received -> {})).isFalse();
    }

    private static void send(String name) throws Exception {
        Process kill = new ProcessBuilder(
                        "kill",
                        "-" + name,
                        Long.toString(ProcessHandle.current().pid()))
                .start();
        assertThat(kill.waitFor()).isZero();
    }
}
