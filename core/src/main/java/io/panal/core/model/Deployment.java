package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// One run of `stack deploy`. The services of one compose file may write to one volume; others may not.
///
/// @param id an id that is the same for all requests of the run; empty for a request that is part of none
/// @param companions names of the services that a compose file has let write to a volume with this one
/// @param neighbours the services that share a volume too, but where one of the two only reads
/// @param isListed whether the client has named all companions. The stock client names none: only the id connects
///   its services
/// @param author empty in a swarm without users
/// @param caller who has sent the request, as the audit log names them
public record Deployment(
        String id,
        List<String> companions,
        List<String> neighbours,
        boolean isListed,
        Optional<Author> author,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String caller) {
    /// The label with the name of an object's stack.
    public static final String STACK = "com.docker.stack.namespace";

    /// For a request that belongs to no deployment.
    public static final Deployment NONE = ofId("");

    public Deployment {
        companions = List.copyOf(companions);
        neighbours = List.copyOf(neighbours);
    }

    public Deployment(String id, List<String> companions, List<String> neighbours, boolean isListed) {
        this(id, companions, neighbours, isListed, Optional.empty(), "");
    }

    /// @param isConfined whether a deployer has ever written the service. Its tasks then lack `NET_RAW`, and nodes
    ///     check whose volumes they mount
    /// @param bindings the stack in which each service that its labels name was judged to be
    public record Author(
            String name,
            boolean isConfined,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> bindings) {
        /// The binding of a name that an administrator has written.
        public static final String ANY_STACK = "*";

        public Author {
            bindings = Collections.unmodifiableMap(new TreeMap<>(bindings));
        }

        public Author(String name, boolean isConfined) {
            this(name, isConfined, Map.of());
        }
    }

    public Deployment withAuthor(Author next) {
        return new Deployment(id, companions, neighbours, isListed, Optional.of(next), caller);
    }

    public Deployment withCaller(String name) {
        return new Deployment(id, companions, neighbours, isListed, author, name);
    }

    public boolean isConfined() {
        return author.filter(Author::isConfined).isPresent();
    }

    public static Deployment ofId(String id) {
        return new Deployment(id, List.of(), List.of(), false);
    }

    /// Companions and neighbours.
    public Stream<String> sharers() {
        return Stream.concat(companions.stream(), neighbours.stream());
    }

    public boolean isSameAs(Deployment other) {
        return !id.isEmpty() && id.equals(other.id);
    }

    public Deployment withSharers(Collection<String> writers, Collection<String> others) {
        return new Deployment(id, List.copyOf(writers), List.copyOf(others), isListed, author, caller);
    }
}
