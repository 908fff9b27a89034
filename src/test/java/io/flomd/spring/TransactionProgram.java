package io.flomd.spring;

import io.flomd.resource.LockMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.annotation.Propagation;

/**
 * Generates random programs of locked and transactional method calls. Any sublist of steps is also a valid program, so
 * failures can be shrunk.
 */
final class TransactionProgram {
    private static final int MAX_DEPTH = 5;

    private TransactionProgram() {}

    /** A step of a method. */
    sealed interface Step {}

    /**
     * Calls a method, whose body is the steps up to the matching {@link Simple#RETURN}.
     *
     * @param propagation null for a method without {@code @Transactional}
     * @param catches whether the caller catches all exceptions
     */
    record Call(Form form, int first, int second, @Nullable Propagation propagation, boolean catches) implements Step {
        List<String> names() {
            return switch (form) {
                case UNLOCKED -> List.of();
                case READ_ALL, WRITE_ALL -> List.of("/r");
                case READ, WRITE, INTERRUPTED, SKIP, ONCE, READ_ONCE -> List.of("/r/" + first);
                case READ_TWO, WRITE_TWO, TWO_ONCE -> List.of("/r/" + first, "/r/" + second);
            };
        }

        @Override
        public String toString() {
            return (catches ? "try " : "") + form + names() + (propagation == null ? "" : " " + propagation);
        }
    }

    /** An operator revokes one of the locks that are held. */
    record Lose(int choice) implements Step {}

    /** Steps without parameters. */
    enum Simple implements Step {
        RETURN,
        INSERT,
        THROW,
        /** Throws a checked exception, after which Spring commits. */
        THROW_CHECKED
    }

    /** Identifies one of the locked methods of {@link Methods}. */
    enum Form {
        UNLOCKED(LockMode.NL),
        READ(LockMode.PR),
        WRITE(LockMode.EX),
        INTERRUPTED(LockMode.EX),
        READ_ALL(LockMode.PR),
        WRITE_ALL(LockMode.EX),
        READ_TWO(LockMode.PR),
        WRITE_TWO(LockMode.EX),
        SKIP(LockMode.EX),
        ONCE(LockMode.EX),
        READ_ONCE(LockMode.PR),
        TWO_ONCE(LockMode.EX);

        final LockMode mode;

        Form(LockMode mode) {
            this.mode = mode;
        }

        boolean keeps() {
            return this == ONCE || this == READ_ONCE || this == TWO_ONCE;
        }

        boolean skips() {
            return this == SKIP || keeps();
        }
    }

    /** The body of a method. */
    public interface Body {
        void run() throws Exception;
    }

    /**
     * A bean with one method for each form of lock. The test generates a subclass of it for each transaction
     * propagation.
     */
    public static class Methods {
        private static final String ONE = "/r/#{#p0}";
        private static final String OTHER = "/r/#{#p1}";

        public void unlocked(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = ONE, mode = LockMode.PR, onLost = Locked.OnLost.REPORT)
        public void read(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = ONE, onLost = Locked.OnLost.REPORT)
        public void write(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(ONE)
        public void interrupted(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = "/r", mode = LockMode.PR, onLost = Locked.OnLost.REPORT)
        public void readAll(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = "/r", onLost = Locked.OnLost.REPORT)
        public void writeAll(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = ONE, and = OTHER, mode = LockMode.PR, onLost = Locked.OnLost.REPORT)
        public void readTwo(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = ONE, and = OTHER, onLost = Locked.OnLost.REPORT)
        public void writeTwo(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = ONE, onBusy = Locked.OnBusy.SKIP, onLost = Locked.OnLost.REPORT)
        public void skip(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = ONE, onBusy = Locked.OnBusy.SKIP, keepFor = "1h", onLost = Locked.OnLost.REPORT)
        public void once(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(
                value = ONE,
                mode = LockMode.PR,
                onBusy = Locked.OnBusy.SKIP,
                keepFor = "1h",
                onLost = Locked.OnLost.REPORT)
        public void readOnce(int first, int second, Body body) throws Exception {
            body.run();
        }

        @Locked(value = ONE, and = OTHER, onBusy = Locked.OnBusy.SKIP, keepFor = "1h", onLost = Locked.OnLost.REPORT)
        public void twoOnce(int first, int second, Body body) throws Exception {
            body.run();
        }
    }

    static void invoke(Methods bean, Call call, Body body) throws Exception {
        switch (call.form) {
            case UNLOCKED -> bean.unlocked(call.first, call.second, body);
            case READ -> bean.read(call.first, call.second, body);
            case WRITE -> bean.write(call.first, call.second, body);
            case INTERRUPTED -> bean.interrupted(call.first, call.second, body);
            case READ_ALL -> bean.readAll(call.first, call.second, body);
            case WRITE_ALL -> bean.writeAll(call.first, call.second, body);
            case READ_TWO -> bean.readTwo(call.first, call.second, body);
            case WRITE_TWO -> bean.writeTwo(call.first, call.second, body);
            case SKIP -> bean.skip(call.first, call.second, body);
            case ONCE -> bean.once(call.first, call.second, body);
            case READ_ONCE -> bean.readOnce(call.first, call.second, body);
            case TWO_ONCE -> bean.twoOnce(call.first, call.second, body);
        }
    }

    static List<Step> generate(Random random) {
        boolean hasLosses = random.nextBoolean();
        boolean hasKeepTimes = random.nextInt(3) == 0;
        List<Step> steps = new ArrayList<>();
        int depth = 0;
        if (random.nextInt(4) > 0) {
            steps.add(new Call(Form.UNLOCKED, 0, 0, Propagation.REQUIRED, false));
            depth++;
        }
        for (int left = 6 + random.nextInt(25); left > 0; left--) {
            int kind = random.nextInt(100);
            if (kind < 38 && depth < MAX_DEPTH) {
                steps.add(call(random, hasKeepTimes));
                depth++;
            } else if (kind < 64 && depth > 0) {
                steps.add(Simple.RETURN);
                depth--;
            } else if (kind < 72 && hasLosses) {
                steps.add(new Lose(random.nextInt(12)));
            } else if (kind >= 96) {
                steps.add(random.nextBoolean() ? Simple.THROW : Simple.THROW_CHECKED);
            } else {
                steps.add(Simple.INSERT);
            }
        }
        return steps;
    }

    private static Call call(Random random, boolean hasKeepTimes) {
        Form form;
        do {
            form = Form.values()[random.nextInt(Form.values().length)];
        } while (form.keeps() && !hasKeepTimes);
        Propagation[] all = Propagation.values();
        Propagation propagation = random.nextInt(4) == 0 ? null : all[random.nextInt(all.length)];
        return new Call(form, random.nextInt(3), random.nextInt(3), propagation, random.nextInt(3) > 0);
    }
}
