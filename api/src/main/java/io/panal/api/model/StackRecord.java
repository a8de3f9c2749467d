package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Since;
import io.panal.api.text.Printable;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An entry of a stack's deployment history. Each entry is stored inside a [Revision].
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface StackRecord {
    /// A numbered deployment or rollback of a stack, with the outcome.
    ///
    /// @param services the id of each service's [Member], by service name. Nothing is stored under the id of a
    ///     service that was too large
    /// @param refused the services whose last request was rejected
    /// @param fallbacks the changed services whose previous spec has worked, and returns if the new one fails
    record StackRelease(
            int number,
            Origin origin,
            Map<String, Id<Revision>> services,
            List<String> refused,
            Outcome judgement,

            @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
            List<String> fallbacks)
            implements StackRecord {
        public StackRelease {
            services = Collections.unmodifiableMap(new TreeMap<>(services));
            refused = List.copyOf(refused);
            fallbacks = List.copyOf(fallbacks);
        }

        /// Returns this deployment record with an updated set of services, after a further request of the same
        /// `stack deploy`.
        ///
        /// Clients do not mark the last request, so each request resets the outcome to pending, unless the
        /// deployment was rolled back.
        public StackRelease withServices(Map<String, Id<Revision>> next, List<String> nextRefused) {
            Outcome kept = judgement.verdict() == Verdict.ROLLED_BACK ? judgement.asOpen() : Outcome.PENDING;
            return new StackRelease(number, origin, next, nextRefused, kept, fallbacks);
        }

        /// Returns a copy with another assessment of whether the release has succeeded.
        public StackRelease withOutcome(Outcome next) {
            return new StackRelease(number, origin, services, refused, next, fallbacks);
        }

        /// Returns a copy in which other services can return to their previous specs.
        public StackRelease withFallbacks(List<String> next) {
            return new StackRelease(number, origin, services, refused, judgement, next);
        }

        /// Returns whether this deployment or rollback of the stack has succeeded, according to the leader.
        public boolean hasSucceeded() {
            return judgement.verdict() == Verdict.SUCCEEDED;
        }
    }

    /// A service's configuration, as recorded in a stack's deployment history. Deployments in which the service is
    /// identical share this record.
    ///
    /// @param deployment the services that share volumes with this service, and the security restrictions
    record Member(ServiceSpec spec, String registryAuth, String managerDigest, Deployment deployment, List<Need> needs)
            implements StackRecord {
        public Member {
            needs = List.copyOf(needs);
        }
    }

    /// A copy of a removed secret, config or network, kept in the stack's history because a recorded service
    /// ([Member]) needs the object for a rollback.
    record Pruned(
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            Stored<?> object) implements StackRecord {}

    /// A history entry together with the serialized size.
    ///
    /// @param bytes the entry's size in the Raft log
    record Sized(StackRecord content, int bytes) {}

    /// A secret, config or network that a service in a stack release depends on.
    ///
    /// @param kind the kind of object: `secret`, `config` or `network`
    /// @param label the service label that names the object; empty if the spec has the object's id
    record Need(String kind, String id, String name, String label) {}

    /// Records who created a stack release, when, and whether by deployment or rollback.
    ///
    /// @param deployment the id of the [Deployment]
    /// @param returnsTo the number of the release to which a user has rolled back; 0 for a deployment
    record Origin(
            String stack,
            String deployment,
            String caller,
            Instant at,
            int returnsTo,
            Optional<ReleaseSource> source) {}

    /// The result of a stack deployment, with the cause of any failure.
    ///
    /// @param service the name of the service that caused the failure; empty if there is none
    /// @param isOpen whether the leader still polls the deployment
    /// @param symptom the kind of the cause, if the cause was observed after all tasks had started
    record Outcome(Verdict verdict, String service, String cause, boolean isOpen, Optional<Symptom> symptom) {
        /// The outcome of a slot, service or stack that was deployed successfully.
        public static final Outcome SUCCESS = new Outcome(Verdict.SUCCEEDED, "", "", false);

        /// The outcome of a stack deployment that has neither succeeded nor failed yet.
        public static final Outcome PENDING = new Outcome(Verdict.DEPLOYING, "", "", true);

        public Outcome {
            cause = Printable.line(cause, 500);
        }

        /// Creates an outcome that follows from the start of the tasks alone.
        public Outcome(Verdict verdict, String service, String cause, boolean isOpen) {
            this(verdict, service, cause, isOpen, Optional.empty());
        }

        /// Returns the same outcome, for a release that the leader goes on polling.
        public Outcome asOpen() {
            return new Outcome(verdict, service, cause, true, symptom);
        }

        /// Returns this stack deployment's outcome marked as final, so that the leader stops monitoring the
        /// deployment. A deployment that was still in progress becomes superseded.
        public Outcome asFinal() {
            return new Outcome(
                    verdict == Verdict.DEPLOYING ? Verdict.SUPERSEDED : verdict, service, cause, false, symptom);
        }
    }

    /// A sign that a release does not work although all its tasks have started.
    enum Symptom {
        /// No task listens on the port of a route.
        CLOSED_PORT,
        /// Requests to a route get a status of 5xx, or time out.
        FAILED_REQUESTS,
        /// Tasks have begun to crash after their monitoring period.
        CRASH_LOOP
    }

    /// The outcome of a recorded stack deployment. The constants are in order of precedence: if the services'
    /// outcomes differ, the first applies to the whole stack.
    enum Verdict {
        /// The swarm or a user has rolled back a service update of this stack deployment.
        ROLLED_BACK,
        /// A service of the stack deployment was rejected, or does not run properly.
        FAILED,
        /// A later change has replaced the stack deployment before the result was known.
        SUPERSEDED,
        /// The stack deployment's tasks are still starting or being monitored.
        DEPLOYING,
        /// All services of the stack deployment run stably or have completed.
        SUCCEEDED;

        /// Returns the status as text for users, such as `rolled back`.
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }
}
