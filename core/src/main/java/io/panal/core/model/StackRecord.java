package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.text.Printable;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// An entry of a stack's history. A [Revision] carries it, because Panal 0.2.0 cannot read another kind of object.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface StackRecord {
    /// One deployment or rollback.
    ///
    /// @param services the id of each service's [Member], by its name. Nothing is stored under the id of one that
    ///     was too large
    /// @param refused the services whose last request was refused
    record StackRelease(
            int number, Origin origin, Map<String, Id<Revision>> services, List<String> refused, Outcome judgement)
            implements StackRecord {
        public StackRelease {
            services = Collections.unmodifiableMap(new TreeMap<>(services));
            refused = List.copyOf(refused);
        }

        /// Clients do not say which request is their last, so each one opens the verdict again.
        public StackRelease withServices(Map<String, Id<Revision>> next, List<String> nextRefused) {
            Outcome kept = judgement.verdict() == Verdict.ROLLED_BACK ? judgement : Outcome.PENDING;
            return new StackRelease(number, origin, next, nextRefused, kept);
        }

        public StackRelease withOutcome(Outcome next) {
            return new StackRelease(number, origin, services, refused, next);
        }

        public boolean hasSucceeded() {
            return judgement.verdict() == Verdict.SUCCEEDED;
        }
    }

    /// A service as a release wanted it. Releases that want the same share it.
    ///
    /// @param deployment its sharers and its confinement
    record Member(ServiceSpec spec, String registryAuth, String managerDigest, Deployment deployment, List<Need> needs)
            implements StackRecord {
        public Member {
            needs = List.copyOf(needs);
        }
    }

    /// A secret, config or network that is removed, and that a [Member] needs.
    record Pruned(
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            Stored<?> object) implements StackRecord {}

    /// @param bytes the record's size in the log
    record Sized(StackRecord content, int bytes) {}

    /// @param kind `secret`, `config` or `network`
    /// @param label the service's label that names it; empty if the spec has its id
    record Need(String kind, String id, String name, String label) {}

    /// @param deployment the id of the [Deployment]
    /// @param returnsTo the release to which a user has rolled back; 0 for a deployment
    record Origin(String stack, String deployment, String caller, Instant at, int returnsTo) {}

    /// @param service the name of the service that is to blame; empty if none is
    /// @param isOpen whether the leader still watches the release
    record Outcome(Verdict verdict, String service, String cause, boolean isOpen) {
        public static final Outcome PENDING = new Outcome(Verdict.DEPLOYING, "", "", true);

        public Outcome {
            cause = Printable.line(cause, 500);
        }

        public Outcome asFinal() {
            return new Outcome(verdict == Verdict.DEPLOYING ? Verdict.SUPERSEDED : verdict, service, cause, false);
        }
    }

    /// Of the verdicts on a release's services, the first in this order counts.
    enum Verdict {
        ROLLED_BACK,
        FAILED,
        SUPERSEDED,
        DEPLOYING,
        SUCCEEDED;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }
}
