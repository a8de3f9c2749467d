package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.Reason;
import io.panal.api.reason.SwarmText;
import io.panal.core.member.Candidacy;
import java.util.List;
import java.util.Map;

/// Diagnoses why a manager has no leader, from probes of the other managers' ports.
public final class LostLeader {
    private LostLeader() {}

    /// Returns the critical condition for a manager without a leader, with a remedy that fits the probe results.
    ///
    /// The remedy suggests `--force-new-cluster` only if the unresponsive managers are too few to elect a leader.
    /// Otherwise this manager may merely be partitioned, and the flag would split a healthy swarm.
    ///
    /// @param managers the probe result for each other voting manager, by name
    public static Condition of(Map<String, Candidacy.ProbeResult> managers) {
        List<String> silent = namesWithResponse(managers, Candidacy.ProbeResult.SILENT);
        List<String> closed = namesWithResponse(managers, Candidacy.ProbeResult.REFUSES);
        String cause = SwarmText.NO_LEADER_FOUND
                .with()
                .and(silent.isEmpty() ? Reason.NONE : SwarmText.MANAGERS_SILENT.with(Problems.summarizeNames(silent)))
                .and(closed.isEmpty() ? Reason.NONE : SwarmText.MANAGERS_CLOSED.with(Problems.summarizeNames(closed)))
                .sentence();
        int majority = (managers.size() + 1) / 2 + 1;
        if (managers.size() + 1 - silent.size() - closed.size() >= majority) {
            return Condition.critical(Kind.LEADER, cause, SwarmText.ENOUGH_MANAGERS.format());
        }
        boolean mayBeCutOff = silent.size() >= majority;
        return Condition.critical(
                Kind.LEADER,
                cause,
                mayBeCutOff
                        ? SwarmText.MAYBE_CUT_OFF.format()
                        : (silent.isEmpty() ? SwarmText.REPAIR_RUNNING_MANAGERS : SwarmText.REPAIR_SILENT_MANAGERS)
                                .format());
    }

    /// Returns the names of the managers whose port probe had this result.
    private static List<String> namesWithResponse(
            Map<String, Candidacy.ProbeResult> all, Candidacy.ProbeResult desired) {
        return all.keySet().stream().filter(name -> all.get(name) == desired).toList();
    }
}
