package io.flomd.fuzz;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The entry point for Jazzer. It calls the harness named in the system property {@value #HARNESS}. If the property
 * lists several harnesses, separated by commas, the first byte of each input selects one of them.
 */
public final class JazzerTarget {
    /** System property with the fully qualified class names of the harnesses. */
    public static final String HARNESS = "flomd.fuzz.harness";

    private static FuzzHarness[] harnesses;

    private JazzerTarget() {}

    /** Jazzer calls this once, before the first input. */
    public static void fuzzerInitialize() throws ReflectiveOperationException {
        harnesses = harnesses(System.getProperty(HARNESS));
    }

    /** Jazzer calls this with each input. */
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (harnesses.length == 1) {
            harnesses[0].check(input);
        } else if (input.length > 0) {
            harnesses[(input[0] & 0xff) % harnesses.length].check(Arrays.copyOfRange(input, 1, input.length));
        }
    }

    /** Returns the initial corpus of the given harnesses. */
    static List<byte[]> corpus(String classNames) throws Exception {
        FuzzHarness[] of = harnesses(classNames);
        if (of.length == 1) {
            return of[0].corpus();
        }
        List<byte[]> all = new ArrayList<>();
        for (int i = 0; i < of.length; i++) {
            for (byte[] input : of[i].corpus()) {
                ByteArrayOutputStream marked = new ByteArrayOutputStream();
                marked.write(i);
                marked.writeBytes(input);
                all.add(marked.toByteArray());
            }
        }
        return all;
    }

    private static FuzzHarness[] harnesses(String classNames) throws ReflectiveOperationException {
        String[] names = classNames.split(",");
        FuzzHarness[] made = new FuzzHarness[names.length];
        for (int i = 0; i < names.length; i++) {
            Constructor<?> constructor = Class.forName(names[i]).getDeclaredConstructor();
            constructor.setAccessible(true);
            made[i] = (FuzzHarness) constructor.newInstance();
        }
        return made;
    }
}
