package io.flomd.cli.options;

import io.flomd.flomconf.FlomConfKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command-line option. Each type of value has its own subclass, so the compiler checks how the option is read.
 * {@link Options} declares all options.
 */
public abstract sealed class Option {
    /** The kind of value that an option takes, used by the help and by shell completion. */
    enum Argument {
        NONE,
        NAME,
        KEY,
        KEY_AND_TIME("KEY=TIME"),
        NAME_OR_TOKEN("NAME|TOKEN"),
        CASE_AND_STATUS("CASE=N"),
        TEXT,
        MODE,
        SIGNAL,
        HOST,
        INTERFACE,
        URL,
        FILE,
        DIR,
        N,
        PERIOD,
        SECONDS,
        TIME,
        /** One of the option's {@linkplain Option#words words}. */
        WORD;

        private final String placeholder;

        Argument() {
            this.placeholder = name();
        }

        Argument(String placeholder) {
            this.placeholder = placeholder;
        }
    }

    /** How an option's value is written on the command line. */
    enum Syntax {
        /** The value is attached, or is the next word. */
        REQUIRED,
        /**
         * The value is optional. It is either attached to the option or given as the next word. A next word that begins
         * with a dash is not taken as the value.
         */
        OPTIONAL,
        /** The value is optional and must be attached, because the next word may be the command. */
        OPTIONAL_ATTACHED
    }

    static final char NO_LETTER = 0;

    final String name;
    final char letter;
    final OptionGroup group;
    /** Whether the original FLoM command has this option. Such options keep FLoM's lenient parsing and its messages. */
    final boolean isInOriginal;

    final Argument argument;
    final Syntax syntax;
    final String summary;
    /** The default value as shown in the help; empty if there is none. */
    final String defaultValue;

    final @Nullable FlomConfKey key;
    /** The action that this option selects; null if it selects none. */
    public final @Nullable Action selects;
    /** The actions that use this option; empty if all actions accept it. */
    final List<Action> actions;

    private Option(Builder builder, Argument argument, String summary) {
        this.name = builder.name;
        this.letter = builder.letter;
        this.group = builder.group;
        this.isInOriginal = builder.isInOriginal;
        this.argument = argument;
        this.syntax = builder.syntax;
        this.summary = summary;
        this.defaultValue = builder.defaultValue;
        this.key = builder.key;
        this.selects = builder.selects;
        this.actions = builder.actions;
    }

    /** Returns the values that the option allows; empty if they are not a fixed list. */
    List<String> words() {
        return List.of();
    }

    /** Returns the placeholder for the value in the help, such as {@code TIME} or {@code yes|no}. */
    String placeholder() {
        return argument == Argument.WORD ? String.join("|", words()) : argument.placeholder;
    }

    /** Returns the option's key in configuration files. Call this only for options that have one. */
    FlomConfKey requireKey() {
        return Objects.requireNonNull(key, name);
    }

    @Override
    public String toString() {
        return "--" + name;
    }

    static final class Flag extends Option {
        private Flag(Builder builder, String summary) {
            super(builder, Argument.NONE, summary);
        }
    }

    static final class Text extends Option {
        private Text(Builder builder, Argument argument, String summary) {
            super(builder, argument, summary);
        }
    }

    /** An option whose value is a 32-bit number, or a time that fits in 32 bits of milliseconds. */
    static final class Int extends Option {
        private Int(Builder builder, Argument argument, String summary) {
            super(builder, argument, summary);
        }
    }

    /** An option whose value is a time that may exceed 32 bits of milliseconds. */
    static final class LongTime extends Option {
        private LongTime(Builder builder, String summary) {
            super(builder, Argument.TIME, summary);
        }
    }

    static final class YesNo extends Option {
        private YesNo(Builder builder, String summary) {
            super(builder, Argument.WORD, summary);
        }

        @Override
        List<String> words() {
            return List.of("yes", "no");
        }
    }

    /** An option whose value is an enum constant, written in lower case. */
    static final class Choice<E extends Enum<E>> extends Option {
        private final E[] constants;

        private Choice(Builder builder, E[] constants, String summary) {
            super(builder, Argument.WORD, summary);
            this.constants = constants;
        }

        @Override
        List<String> words() {
            List<String> words = new ArrayList<>();
            for (E constant : constants) {
                words.add(constant.name().toLowerCase(Locale.ROOT));
            }
            return words;
        }

        /** Returns the constant for this word, or null if there is none. */
        @Nullable
        E parse(String word) {
            int index = words().indexOf(word);
            return index < 0 ? null : constants[index];
        }
    }

    /**
     * Collects the properties of an option. The final call, such as {@link #flag}, creates it and determines its type.
     */
    static final class Builder {
        private final OptionGroup group;
        private final String name;
        private final boolean isInOriginal;
        private char letter = NO_LETTER;
        private Syntax syntax = Syntax.REQUIRED;
        private String defaultValue = "";
        private @Nullable FlomConfKey key;
        private @Nullable Action selects;
        private List<Action> actions;

        Builder(OptionGroup group, String name, boolean isInOriginal) {
            this.group = group;
            this.name = name;
            this.isInOriginal = isInOriginal;
            this.actions = group.actions();
        }

        Builder letter(char value) {
            letter = value;
            return this;
        }

        Builder syntax(Syntax value) {
            syntax = value;
            return this;
        }

        Builder byDefault(String value) {
            defaultValue = value;
            return this;
        }

        Builder key(FlomConfKey value) {
            key = value;
            return this;
        }

        Builder selects(Action action) {
            selects = action;
            return usedBy(action);
        }

        /** Sets the actions that use the option, overriding the default of its group. */
        Builder usedBy(Action... values) {
            actions = List.of(values);
            return this;
        }

        Flag flag(String summary) {
            return new Flag(this, summary);
        }

        Text text(Argument argument, String summary) {
            return new Text(this, argument, summary);
        }

        Int integer(Argument argument, String summary) {
            return new Int(this, argument, summary);
        }

        LongTime longTime(String summary) {
            return new LongTime(this, summary);
        }

        YesNo yesNo(String summary) {
            return new YesNo(this, summary);
        }

        <E extends Enum<E>> Choice<E> choice(E[] constants, String summary) {
            return new Choice<>(this, constants, summary);
        }
    }
}
