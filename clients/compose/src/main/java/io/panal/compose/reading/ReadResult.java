package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Problem;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The result of parsing a compose project: the merged project, or the errors.
public sealed interface ReadResult {
    /// A successfully parsed compose project.
    ///
    /// @param project the project, with each key in the long syntax: `name`, `services`, `jobs`, `networks`,
    ///     `volumes`, `configs`, `secrets`, `models`, `x-...`
    /// @param environment the variables for `configs` and `secrets` with the key `environment`
    /// @param remarks the warnings, for example about unset variables
    record Read(Mapping project, SequencedMap<String, String> environment, List<Problem> remarks, Home home)
            implements ReadResult {
        public Read {
            environment = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(environment));
            remarks = List.copyOf(remarks);
        }
    }

    /// The directory of a project.
    ///
    /// @param path the absolute path, with the symbolic links by which the user has reached it
    /// @param givesName whether the project is named after the directory, because nothing else names it
    record Home(String path, boolean givesName) {}

    /// The result for an invalid compose project.
    ///
    /// @param problems all errors, in the order of the files; never empty
    record Refused(List<Problem> problems) implements ReadResult {
        public Refused {
            problems = List.copyOf(problems);
        }
    }
}
