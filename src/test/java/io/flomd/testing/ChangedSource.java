package io.flomd.testing;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A class loader that loads a second copy of the project's classes, some of them compiled from modified source. Tests
 * use it to inject bugs without adding hooks to the production code.
 */
public final class ChangedSource extends ClassLoader {
    private static final String PROJECT = "io.flomd.";
    /**
     * The file manager is shared by all compilations, because creating one reads the directories of more than a hundred
     * jars.
     */
    private static final StandardJavaFileManager FILES =
            ToolProvider.getSystemJavaCompiler().getStandardFileManager(null, null, null);

    private final Map<String, ByteArrayOutputStream> changed = new HashMap<>();

    /**
     * A modification of one source file, located by identifiers instead of line numbers.
     *
     * @param path the path of the source file, relative to the project root
     * @param declaration the name of the method, field or variable to modify, or {@code <init>} for a constructor
     * @param used the identifier to replace. Its first use in the declaration is replaced, including any qualifier and
     *     arguments. If this is empty, the whole value of the field is replaced.
     * @param after the replacement source, in which {@code $} stands for the original expression
     */
    public record Change(String path, String declaration, String used, String after) {
        /** Returns a change that sets a field to a different value. */
        public static Change value(String path, String field, Object value) {
            return new Change(path, field, "", value.toString());
        }

        /**
         * Returns a change that only recompiles a file. Use it if the file's class has inlined a constant that another
         * change modifies.
         */
        public static Change none(String path) {
            return new Change(path, "", "", "");
        }

        private String in(String source) throws IOException {
            if (declaration.isEmpty()) {
                return source;
            }
            JavacTask task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                    .getTask(null, null, null, null, null, List.of(file(path, source)));
            CompilationUnitTree unit = task.parse().iterator().next();
            Tree found = new FirstUse(declaration, used).scan(unit, false);
            if (found == null) {
                throw new IllegalArgumentException(
                        path + " has no '" + declaration + "'" + (used.isEmpty() ? "" : " that uses '" + used + "'"));
            }
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            int start = (int) positions.getStartPosition(unit, found);
            int end = (int) positions.getEndPosition(unit, found);
            return source.substring(0, start)
                    + after.replace("$", source.substring(start, end))
                    + source.substring(end);
        }
    }

    /**
     * Finds the expression that a {@link Change} replaces. The visitor's parameter is true inside the target
     * declaration.
     */
    private static final class FirstUse extends TreeScanner<@Nullable Tree, Boolean> {
        private final String declaration;
        private final String used;

        FirstUse(String declaration, String used) {
            this.declaration = declaration;
            this.used = used;
        }

        @Override
        public @Nullable Tree scan(@Nullable Tree tree, Boolean isInside) {
            return isInside && used.equals(nameOf(tree)) ? tree : super.scan(tree, isInside);
        }

        private static @Nullable String nameOf(@Nullable Tree tree) {
            if (tree instanceof MethodInvocationTree call) {
                return nameOf(call.getMethodSelect());
            } else if (tree instanceof MemberReferenceTree reference) {
                return reference.getName().toString();
            } else if (tree instanceof MemberSelectTree member) {
                return member.getIdentifier().toString();
            }
            return tree instanceof IdentifierTree name ? name.getName().toString() : null;
        }

        @Override
        public @Nullable Tree visitMethod(MethodTree method, Boolean isInside) {
            return super.visitMethod(method, isInside || method.getName().contentEquals(declaration));
        }

        @Override
        public @Nullable Tree visitVariable(VariableTree variable, Boolean isInside) {
            boolean isIt = variable.getName().contentEquals(declaration);
            return isIt && used.isEmpty() ? variable.getInitializer() : super.visitVariable(variable, isInside || isIt);
        }

        @Override
        public @Nullable Tree reduce(@Nullable Tree last, @Nullable Tree earlier) {
            return earlier == null ? last : earlier;
        }
    }

    private static JavaFileObject file(String path, String text) {
        return new SimpleJavaFileObject(URI.create("changed:///" + path), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }

    /** Returns the source of each affected file with all its changes applied. */
    private static List<JavaFileObject> sources(List<Change> changes) throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Change change : changes) {
            String text =
                    texts.containsKey(change.path) ? texts.get(change.path) : Files.readString(Path.of(change.path));
            texts.put(change.path, change.in(text));
        }
        List<JavaFileObject> sources = new ArrayList<>();
        texts.forEach((path, text) -> sources.add(file(path, text)));
        return sources;
    }

    /** @throws IllegalArgumentException if the target of a change is not found, or the result does not compile */
    public ChangedSource(List<Change> changes) {
        super(ChangedSource.class.getClassLoader());
        List<String> options = List.of("-proc:none", "-nowarn", "-classpath", System.getProperty("java.class.path"));
        JavaFileManager memory = new ForwardingJavaFileManager<>(FILES) {
            @Override
            public JavaFileObject getJavaFileForOutput(
                    Location location, String name, JavaFileObject.Kind kind, javax.tools.FileObject sibling) {
                return new SimpleJavaFileObject(URI.create("memory:///" + name), kind) {
                    @Override
                    public OutputStream openOutputStream() {
                        return changed.computeIfAbsent(name, none -> new ByteArrayOutputStream());
                    }
                };
            }
        };
        try {
            List<JavaFileObject> sources = sources(changes);
            // The file manager is not thread-safe.
            synchronized (FILES) {
                if (!ToolProvider.getSystemJavaCompiler()
                        .getTask(null, memory, null, options, null, sources)
                        .call()) {
                    throw new IllegalArgumentException("does not compile: " + changes);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the bytecode of the recompiled classes, by class name. */
    public Map<String, byte[]> classes() {
        Map<String, byte[]> classes = new TreeMap<>();
        changed.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
        return classes;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PROJECT)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            byte[] bytes = bytes(name);
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    private byte[] bytes(String name) throws ClassNotFoundException {
        ByteArrayOutputStream made = changed.get(name);
        if (made != null) {
            return made.toByteArray();
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
