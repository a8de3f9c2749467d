package io.panal.cli.machine;

import io.panal.client.session.CommandFailure;
import io.panal.machines.model.MachineListing;
import io.panal.machines.model.MachineName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// The conditions of `machine ls --filter`. Values of the same key are combined with OR, and different keys with
/// AND.
record ListFilters(
        List<String> drivers, List<String> states, List<Pattern> names, List<String> labels, List<String> roles) {
    /// Parses the `key=value` values of `machine ls --filter`.
    static ListFilters parse(List<String> texts) throws CommandFailure {
        var drivers = new ArrayList<String>();
        var states = new ArrayList<String>();
        var names = new ArrayList<Pattern>();
        var labels = new ArrayList<String>();
        var roles = new ArrayList<String>();
        for (var text : texts) {
            var equals = text.indexOf('=');
            if (equals < 0) {
                throw CommandFailure.because("Unsupported filter syntax.");
            }
            var value = text.substring(equals + 1);
            switch (text.substring(0, equals)) {
                case "driver" -> drivers.add(value);
                case "state" -> states.add(value);
                case "name" -> names.add(pattern(value));
                case "label" -> labels.add(value);
                case "swarm" -> roles.add(value);
                default ->
                    throw CommandFailure.because("Unsupported filter key '%s'".formatted(text.substring(0, equals)));
            }
        }
        return new ListFilters(
                List.copyOf(drivers), List.copyOf(states), List.copyOf(names), List.copyOf(labels), List.copyOf(roles));
    }

    /// Compiles the regular expression of a `name` filter, reporting a syntax error to the user.
    private static Pattern pattern(String text) throws CommandFailure {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException wrong) {
            throw CommandFailure.because("error parsing regexp: %s: `%s`".formatted(wrong.getDescription(), text));
        }
    }

    /// Returns whether the filters need only machine names, so that no machine must be queried.
    boolean isNameOnly() {
        return drivers.isEmpty() && states.isEmpty() && labels.isEmpty() && roles.isEmpty();
    }

    boolean acceptName(MachineName name) {
        return names.isEmpty()
                || names.stream()
                        .anyMatch(pattern -> pattern.matcher(name.text()).find());
    }

    /// Returns whether a machine satisfies the filters of every key.
    boolean accept(MachineListing listing) {
        return acceptName(listing.name())
                && (roles.isEmpty() || roles.contains(ListCommand.role(listing)))
                && (drivers.isEmpty()
                        || listing.machine()
                                .filter(machine ->
                                        drivers.contains(machine.plan().driver().name()))
                                .isPresent())
                && (states.isEmpty()
                        || states.stream()
                                .anyMatch(state ->
                                        state.equalsIgnoreCase(listing.state().text())))
                && (labels.isEmpty()
                        || listing
                                .machine()
                                .map(machine -> machine.plan().engine().labels())
                                .orElse(List.of())
                                .stream()
                                .anyMatch(labels::contains));
    }
}
