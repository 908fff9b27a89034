package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ProcessTreeTest {
    @Test
    void sendsSigtermBeforeSigkill() throws Exception {
        Process told = new ProcessBuilder("sleep", "600").start();
        ProcessTree tree = new ProcessTree("no such mark", new Termination(Termination.KillMode.ALL, 0));
        tree.add(told.toHandle());
        assertThat(tree.terminate()).isTrue();
        assertThat(told.waitFor()).isEqualTo(128 + 15);
    }

    @Test
    void returnsStartTimeOnlyIfProcessIsChildOfGivenParent() {
        long self = ProcessHandle.current().pid();
        long parent = ProcessHandle.current().parent().orElseThrow().pid();
        assertThat(ProcessTree.startTimeOfChild(self, parent)).isNotNull().isEqualTo(ProcessTree.startTime(self));
        assertThat(ProcessTree.startTimeOfChild(self, self)).isNull();
    }

    /**
     * Java looks up descendants by process id. If the id has been reused, Java returns the descendants of an unrelated
     * process.
     */
    @Test
    void doesNotSignalChildrenOfProcessThatReusedPid() {
        AtomicBoolean isTold = new AtomicBoolean();
        ProcessHandle child = process(true, List.of(), isTold);
        ProcessTree tree = new ProcessTree("no such mark", new Termination(Termination.KillMode.ALL, 0));
        tree.add(process(false, List.of(child), new AtomicBoolean()));
        assertThat(tree.terminate()).isTrue();
        assertThat(isTold).isFalse();
    }

    private static ProcessHandle process(boolean isAlive, List<ProcessHandle> descendants, AtomicBoolean isTold) {
        return (ProcessHandle) Proxy.newProxyInstance(
                ProcessTreeTest.class.getClassLoader(),
                new Class<?>[] {ProcessHandle.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "isAlive" -> isAlive && !isTold.get();
                    case "descendants" -> descendants.stream();
                    case "destroy" -> !isTold.getAndSet(true);
                    case "pid" -> Long.MAX_VALUE;
                    case "hashCode" -> 0;
                    case "equals" -> self == arguments[0];
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
