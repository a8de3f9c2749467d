package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Problem;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The result of reading a project.
public sealed interface ReadResult {
    /// @param project the project, with each key in its long form: `name`, `services`, `jobs`, `networks`,
    ///     `volumes`, `configs`, `secrets`, `models`, `x-...`
    /// @param environment variables for `configs` and `secrets` with the key `environment`
    /// @param remarks warnings, for example about variables that are not set
    record Read(Mapping project, SequencedMap<String, String> environment, List<Problem> remarks)
            implements ReadResult {
        public Read {
            environment = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(environment));
            remarks = List.copyOf(remarks);
        }
    }

    /// @param problems all errors, in the order of the files; never empty
    record Refused(List<Problem> problems) implements ReadResult {
        public Refused {
            problems = List.copyOf(problems);
        }
    }
}
