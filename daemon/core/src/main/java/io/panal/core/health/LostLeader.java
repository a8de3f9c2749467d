package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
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
        String cause = "this manager finds no leader, so it knows nothing of the swarm"
                + (silent.isEmpty() ? "" : "; no response comes from " + Problems.summarizeNames(silent))
                + (closed.isEmpty() ? "" : "; no manager listens on " + Problems.summarizeNames(closed));
        int majority = (managers.size() + 1) / 2 + 1;
        if (managers.size() + 1 - silent.size() - closed.size() >= majority) {
            return Condition.critical(
                    Kind.LEADER,
                    cause,
                    "enough managers run: `panal doctor` on them says what they lack. Compare their clocks, and check that they reach this one");
        }
        boolean mayBeCutOff = silent.size() >= majority;
        return Condition.critical(
                Kind.LEADER,
                cause,
                mayBeCutOff
                        ? "this host may be cut off from a swarm that is well: check its network, and run `panal doctor` on another manager. If they are off, start them, or see \"Restore a lost quorum\" in the manual"
                        : "start, unlock or repair these managers, which loses nothing."
                                + (silent.isEmpty()
                                        ? " `panal doctor` on them says what they lack"
                                        : " Only if they are off for good, run `docker swarm init --force-new-cluster` here"));
    }

    /// Returns the names of the managers whose port probe had this result.
    private static List<String> namesWithResponse(
            Map<String, Candidacy.ProbeResult> all, Candidacy.ProbeResult desired) {
        return all.keySet().stream().filter(name -> all.get(name) == desired).toList();
    }
}
