package io.panal.builder.dockerfile;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An instruction of a Dockerfile.
///
/// @param place where it is in the Dockerfile
/// @param text the whole instruction on one line
/// @param keyword its name in upper case
/// @param flags values of `--name=value`, in order; a flag without value has an empty one
/// @param rest the text after the flags
/// @param jsonArguments the rest as a list of words, if it is in JSON form
/// @param documents here-documents, in the order of their names
/// @param budget one budget for all instructions of a build
record Instruction(
        Location place,
        String text,
        String keyword,
        Map<String, List<String>> flags,
        String rest,
        Optional<List<String>> jsonArguments,
        List<Document> documents,
        TextBudget budget) {
    /// @param first its first line; the first of the Dockerfile is 1, and zero means that it is not from a
    ///     Dockerfile
    /// @param last its last line, including here-documents
    /// @param escape the escape character
    record Location(int first, int last, char escape) {
        static final Location NONE = new Location(0, 0, '\\');
    }

    /// A here-document.
    ///
    /// @param expandsVariables whether variables in it are replaced, which is so if its name has no quotes
    /// @param text its lines, without leading tabs for `<<-`
    record Document(String name, boolean expandsVariables, String text) {}

    int line() {
        return place.first();
    }

    BuildException parseError(String reason) {
        return new BuildException("dockerfile parse error on line %d: %s".formatted(line(), reason)).at(place);
    }

    /// The value of a flag that may be given once; empty if it is missing.
    String flag(String name) {
        List<String> values = flags.getOrDefault(name, List.of());
        return values.isEmpty() ? "" : values.getLast();
    }

    boolean isSet(String name) {
        return flags.containsKey(name) && !flag(name).equals("false");
    }

    /// Splits the arguments into words.
    List<String> split(Map<String, String> variables) throws BuildException {
        return WordSplitter.split(rest, variables, place.escape(), budget);
    }

    /// The words of its JSON list, or else of its text, with variables filled in.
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

    /// Replaces variables in a part of the instruction.
    String expand(String part, Map<String, String> variables) throws BuildException {
        return WordSplitter.expand(part, variables, place.escape(), budget);
    }
}
