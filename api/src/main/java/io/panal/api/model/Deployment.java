package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Describes the `stack deploy` run that wrote a service. Only services of the same compose file may write to the
/// same volume.
///
/// @param id an id shared by all requests of the run; empty for a request outside any run
/// @param companions the names of the services that the compose file lets write to a volume together with this
///     service
/// @param neighbours the other services that share a volume with this service, where either side only reads
/// @param isListed whether the client has listed all companions. The stock Docker client lists none, so only the
///     id connects the services
/// @param author the user who wrote the service; empty in a swarm without users
/// @param caller the sender of the request, as named in the audit log
/// @param source the commit and message for the stack's history; a stored service does not keep them
public record Deployment(
        String id,
        List<String> companions,
        List<String> neighbours,
        boolean isListed,
        Optional<Author> author,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String caller,
        Optional<ReleaseSource> source) {
    /// The key of Docker's label that holds the name of an object's stack.
    public static final String STACK = "com.docker.stack.namespace";

    /// The value for a request that is not part of a `stack deploy` run.
    public static final Deployment NONE = ofId("");

    public Deployment {
        companions = List.copyOf(companions);
        neighbours = List.copyOf(neighbours);
    }

    /// Creates a deployment without an author or caller.
    public Deployment(String id, List<String> companions, List<String> neighbours, boolean isListed) {
        this(id, companions, neighbours, isListed, Optional.empty(), "", Optional.empty());
    }

    /// The user who created or updated a service, with the resulting security restrictions.
    ///
    /// @param isConfined whether a deployer has ever written the service. The tasks then lack `NET_RAW`, and nodes
    ///     check the owner of each mounted volume
    /// @param bindings a map from each service that the labels refer to, to the stack that contained that service
    ///     when the labels were validated
    public record Author(
            String name,
            boolean isConfined,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> bindings) {
        /// The wildcard that lets a service name in an administrator's labels resolve to a service of any
        /// stack.
        public static final String ANY_STACK = "*";

        public Author {
            bindings = Collections.unmodifiableMap(new TreeMap<>(bindings));
        }

        /// Creates an author without a record of which stacks the services named in labels belong to.
        public Author(String name, boolean isConfined) {
            this(name, isConfined, Map.of());
        }
    }

    /// Returns a copy attributed to the user who writes the service.
    public Deployment withAuthor(Author next) {
        return new Deployment(id, companions, neighbours, isListed, Optional.of(next), caller, source);
    }

    /// Returns a copy with the request's sender, as named in the audit log.
    public Deployment withCaller(String name) {
        return new Deployment(id, companions, neighbours, isListed, author, name, source);
    }

    /// Returns a copy with another commit and message.
    public Deployment withSource(Optional<ReleaseSource> next) {
        return new Deployment(id, companions, neighbours, isListed, author, caller, next);
    }

    /// Returns whether a deployer has ever written the service, so that the tasks run with restrictions.
    public boolean isConfined() {
        return author.filter(Author::isConfined).isPresent();
    }

    /// Creates the record of a `stack deploy` run from the run's id alone. Used for clients that do not report
    /// which services share volumes.
    public static Deployment ofId(String id) {
        return new Deployment(id, List.of(), List.of(), false);
    }

    /// Returns the names of all services that share a volume with this service, as writers or readers.
    public Stream<String> sharers() {
        return Stream.concat(companions.stream(), neighbours.stream());
    }

    /// Returns whether both deployments belong to the same `stack deploy` run. An empty id matches nothing.
    public boolean isSameAs(Deployment other) {
        return !id.isEmpty() && id.equals(other.id);
    }

    /// Returns a copy that records which services share a volume with this service.
    ///
    /// @param writers the services that write to a volume to which this service also writes
    /// @param others the services that share a volume which at least one of the two services only reads
    public Deployment withSharers(Collection<String> writers, Collection<String> others) {
        return new Deployment(id, List.copyOf(writers), List.copyOf(others), isListed, author, caller, source);
    }
}
