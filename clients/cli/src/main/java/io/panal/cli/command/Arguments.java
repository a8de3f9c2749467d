package io.panal.cli.command;

import io.panal.api.text.Booleans;
import io.panal.client.session.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The parsed options and positional arguments of a command.
public final class Arguments {
    /// The definition of the command that these arguments were parsed for.
    private final CommandUsage usage;
    /// The values of each option on the command line, by long name without dashes.
    private final Map<String, List<String>> values;
    /// The positional arguments, in order.
    private final List<String> operands;

    private Arguments(CommandUsage usage, Map<String, List<String>> values, List<String> operands) {
        this.usage = usage;
        this.values = values;
        this.operands = operands;
    }

    /// Parses a command's words into options and positional arguments. [#checkArity] validates the number of
    /// arguments.
    ///
    /// @throws CommandFailure with docker's message if an option is unknown or invalid
    static Arguments read(CommandUsage usage, List<String> words) throws CommandFailure {
        var reader = new Reader(usage.flags(), usage.arity().optionsFirst());
        try {
            reader.read(words);
        } catch (CommandFailure wrong) {
            throw CommandFailure.withExitCode(
                    125, wrong.text() + "\n\n" + usage.line() + "\n\n" + helpHint("Run", usage));
        }
        return new Arguments(usage, reader.values, reader.operands);
    }

    /// Validates the number of positional arguments.
    ///
    /// @throws CommandFailure with docker's message if there are too many or too few
    void checkArity() throws CommandFailure {
        int least = usage.arity().least();
        int most = usage.arity().most();
        int count = operands.size();
        if (count >= least && count <= most) {
            return;
        }
        String expected;
        if (most == 0) {
            expected = "accepts no arguments";
        } else if (least == most) {
            expected = "requires " + formatArgumentCount(least);
        } else if (most == Integer.MAX_VALUE) {
            expected = "requires at least " + formatArgumentCount(least);
        } else if (least == 0) {
            expected = "requires at most " + formatArgumentCount(most);
        } else {
            expected = "requires at least " + least + " and at most " + formatArgumentCount(most);
        }
        // The docker client says "See" here and "Run" everywhere else.
        String verb = most == Integer.MAX_VALUE ? "See" : "Run";
        String program = usage.path().substring(0, usage.path().indexOf(' '));
        throw CommandFailure.because(program + ": '" + usage.path() + "' " + expected + "\n\n" + usage.line() + "\n\n"
                + helpHint(verb, usage));
    }

    private static String formatArgumentCount(int count) {
        return count + (count == 1 ? " argument" : " arguments");
    }

    /// Returns the line of a usage error that points to `--help`.
    ///
    /// @param verb the first word: `Run` or `See`
    private static String helpHint(String verb, CommandUsage usage) {
        return verb + " '" + usage.path() + " --help' for more information";
    }

    /// Returns whether the option appears on the command line.
    public boolean has(String flag) {
        return values.containsKey(flag);
    }

    /// Returns whether a boolean option is enabled: present, and not as `--flag=false`.
    public boolean isOn(String flag) {
        return Booleans.isTrue(text(flag));
    }

    /// Returns the last value of the option, or an empty string if absent.
    public String text(String flag) {
        List<String> all = values.get(flag);
        return all == null ? "" : all.getLast();
    }

    /// Returns the last value of the option, or the default if absent.
    public String text(String flag, String defaultValue) {
        List<String> all = values.get(flag);
        return all == null ? defaultValue : all.getLast();
    }

    /// Returns all values of a repeatable option, in order.
    public List<String> all(String flag) {
        return values.getOrDefault(flag, List.of());
    }

    /// Returns the values of `--filter`, grouped by lowercase filter name.
    ///
    /// @throws CommandFailure if a filter is not `name=value`
    public Map<String, List<String>> filters() throws CommandFailure {
        Map<String, List<String>> filters = new TreeMap<>();
        for (String filter : all("filter")) {
            int equals = filter.indexOf('=');
            if (equals < 0) {
                throw invalid("filter", filter, "bad format of filter (expected name=value)");
            }
            String name = filter.substring(0, equals).strip().toLowerCase(Locale.ROOT);
            List<String> values = filters.get(name);
            if (values == null) {
                values = new ArrayList<>(2);
                filters.put(name, values);
            }
            values.add(filter.substring(equals + 1).strip());
        }
        return filters;
    }

    /// Returns the positional arguments, in order.
    public List<String> operands() {
        return operands;
    }

    /// Returns the positional argument at a 0-based index, which the [CommandUsage.Arity] must guarantee.
    public String operand(int index) {
        return operands.get(index);
    }

    /// Returns the definition of the command that these arguments were parsed for.
    public CommandUsage usage() {
        return usage;
    }

    /// Returns docker's usage error, with exit code 125, for an invalid option value.
    public CommandFailure invalid(String flag, String value, String reason) {
        for (Flag known : usage.flags()) {
            if (known.name().equals(flag)) {
                return CommandFailure.withExitCode(
                        125,
                        Reader.invalid(known, value, reason).text() + "\n\n" + usage.line() + "\n\n"
                                + helpHint("Run", usage));
            }
        }
        throw new IllegalStateException("no such flag: " + flag);
    }

    /// Splits command line words into options and positional arguments.
    static final class Reader {
        /// The option values parsed so far, by long name without dashes.
        private final Map<String, List<String>> values = new LinkedHashMap<>();
        /// The positional arguments parsed so far.
        private final List<String> operands = new ArrayList<>();
        /// The options that the command accepts.
        private final List<Flag> flags;
        /// Controls whether option parsing stops at the first positional argument.
        private final boolean optionsFirst;

        Reader(List<Flag> flags, boolean optionsFirst) {
            this.flags = flags;
            this.optionsFirst = optionsFirst;
        }

        /// Returns the parsed option values, by long name without dashes.
        Map<String, List<String>> values() {
            return values;
        }

        /// Parses command line words into options and positional arguments. All words after `--` are
        /// positional.
        void read(List<String> words) throws CommandFailure {
            int at = 0;
            while (at < words.size()) {
                String word = words.get(at);
                if (word.equals("--")) {
                    operands.addAll(words.subList(at + 1, words.size()));
                    return;
                }
                if (word.startsWith("--")) {
                    at += readLongFlag(words, at);
                } else if (word.startsWith("-") && word.length() > 1) {
                    at += readShorthands(words, at);
                } else {
                    operands.add(word);
                    at++;
                    if (optionsFirst) {
                        operands.addAll(words.subList(at, words.size()));
                        return;
                    }
                }
            }
        }

        /// Parses the `--name` option at an index, and returns the number of words consumed.
        private int readLongFlag(List<String> words, int at) throws CommandFailure {
            String word = words.get(at).substring(2);
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            Flag flag = find(name);
            if (flag == null) {
                throw CommandFailure.because("unknown flag: --" + name
                        + Hints.format(
                                Hints.findSimilar(
                                                name,
                                                flags.stream().map(Flag::name).toList())
                                        .map("--"::concat)
                                        .stream()
                                        .toList()));
            }
            if (equals >= 0) {
                put(flag, word.substring(equals + 1));
                return 1;
            }
            if (flag.isSwitch()) {
                put(flag, "true");
                return 1;
            }
            if (at + 1 >= words.size()) {
                throw CommandFailure.because("flag needs an argument: --" + name);
            }
            put(flag, words.get(at + 1));
            return 2;
        }

        /// Parses single-letter options such as `-dq` at an index, and returns the number of words consumed.
        private int readShorthands(List<String> words, int at) throws CommandFailure {
            String letters = words.get(at).substring(1);
            for (int i = 0; i < letters.length(); i++) {
                Flag flag = findShort(letters.substring(i, i + 1));
                if (flag == null) {
                    throw CommandFailure.because(
                            "unknown shorthand flag: '" + letters.charAt(i) + "' in -" + letters.substring(i));
                }
                String rest = letters.substring(i + 1);
                if (rest.startsWith("=")) {
                    put(flag, rest.substring(1));
                    return 1;
                }
                if (flag.isSwitch()) {
                    put(flag, "true");
                } else if (!rest.isEmpty()) {
                    put(flag, rest);
                    return 1;
                } else if (at + 1 < words.size()) {
                    put(flag, words.get(at + 1));
                    return 2;
                } else {
                    throw CommandFailure.because("flag needs an argument: '" + letters.charAt(i) + "' in -" + letters);
                }
            }
            return 1;
        }

        /// Validates a value against the option's type, and appends the value to the option's list.
        private void put(Flag flag, String value) throws CommandFailure {
            Optional<String> error = OptionValues.findError(flag.type(), value);
            if (error.isPresent()) {
                throw invalid(flag, value, error.get());
            }
            List<String> all = values.get(flag.name());
            if (all == null) {
                all = new ArrayList<>(2);
                values.put(flag.name(), all);
            }
            all.add(value);
        }

        /// Returns docker's error for an invalid option value.
        static CommandFailure invalid(Flag flag, String value, String reason) {
            return CommandFailure.because(
                    "invalid argument \"" + value + "\" for \"" + flag.displayName() + "\" flag: " + reason);
        }

        /// Returns the option with this long name, or null if the command has none.
        private @Nullable Flag find(String name) {
            for (Flag flag : flags) {
                if (flag.name().equals(name)) {
                    return flag;
                }
            }
            return null;
        }

        /// Returns the option with this single-letter shorthand, or null if the command has none.
        private @Nullable Flag findShort(String letter) {
            for (Flag flag : flags) {
                if (flag.shorthand().equals(letter)) {
                    return flag;
                }
            }
            return null;
        }
    }

    /// Returns the `name=value` values of a repeatable option as an ordered map. A name without `=` has an empty
    /// value.
    public Map<String, String> pairs(String flag) {
        var pairs = new LinkedHashMap<String, String>();
        for (String pair : all(flag)) {
            String[] parts = pair.split("=", 2);
            pairs.put(parts[0], parts.length == 1 ? "" : parts[1]);
        }
        return pairs;
    }
}
