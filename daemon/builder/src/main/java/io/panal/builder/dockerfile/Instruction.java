package io.panal.builder.dockerfile;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A parsed instruction of a Dockerfile.
///
/// @param place the location in the Dockerfile
/// @param text the whole instruction on one line
/// @param keyword the instruction's name in upper case
/// @param flags the values of each `--name=value`, in order; a switch without a value has `true`
/// @param rest the text after the flags
/// @param jsonArguments the arguments, if written in JSON form
/// @param documents the here-documents, in the order of the markers
/// @param budget the text budget shared by all instructions of a build
record Instruction(
        Location place,
        String text,
        String keyword,
        Map<String, List<String>> flags,
        String rest,
        Optional<List<String>> jsonArguments,
        List<Document> documents,
        TextBudget budget) {
    /// The lines of an instruction in the Dockerfile.
    ///
    /// @param first the 1-based first line; zero if the instruction is not from a Dockerfile
    /// @param last the last line, including here-documents
    /// @param escape the Dockerfile's escape character
    record Location(int first, int last, char escape) {
        /// The location of an instruction from outside a Dockerfile, such as `docker commit --change`.
        static final Location NONE = new Location(0, 0, '\\');
    }

    /// A here-document of an instruction.
    ///
    /// @param expandsVariables whether variables in the text are expanded, which is the case if the name is
    ///     unquoted
    /// @param text the content, without leading tabs for `<<-`
    record Document(String name, boolean expandsVariables, String text) {}

    /// Returns the 1-based Dockerfile line on which this instruction starts; zero outside a Dockerfile.
    int line() {
        return place.first();
    }

    BuildException parseError(String reason) {
        return new BuildException("dockerfile parse error on line %d: %s".formatted(line(), reason)).at(place);
    }

    /// Returns the value of a non-repeatable flag, or an empty string if absent.
    String flag(String name) {
        List<String> values = flags.getOrDefault(name, List.of());
        return values.isEmpty() ? "" : values.getLast();
    }

    /// Returns whether the boolean flag `--name` is present and not `false`.
    boolean isSet(String name) {
        return flags.containsKey(name) && !flag(name).equals("false");
    }

    /// Splits the arguments into words, removing quotes and expanding variables.
    List<String> split(Map<String, String> variables) throws BuildException {
        return WordSplitter.split(rest, variables, place.escape(), budget);
    }

    /// Returns the arguments with variables expanded, from either the JSON form or the shell form.
    List<String> words(Map<String, String> variables) throws BuildException {
        if (jsonArguments().isEmpty()) {
            return split(variables);
        }
        List<String> filled = new ArrayList<>();
        for (String word : jsonArguments().get()) {
            filled.add(expand(word, variables));
        }
        return filled;
    }

    /// Expands variables and removes quotes in a part of the instruction.
    String expand(String part, Map<String, String> variables) throws BuildException {
        return WordSplitter.expand(part, variables, place.escape(), budget);
    }
}
