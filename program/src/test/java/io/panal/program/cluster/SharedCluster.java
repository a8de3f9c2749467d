package io.panal.program.cluster;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// A JUnit extension that injects the process-wide [Cluster] into tests, and removes the cluster after the last
/// test.
final class SharedCluster implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Cluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        CreationResult made = context.getRoot()
                .getStore(Namespace.create(SharedCluster.class))
                .computeIfAbsent(CreationResult.class, _ -> CreationResult.attempt(), CreationResult.class);
        return made.cluster();
    }

    /// The cached outcome of creating the shared cluster. If the creation failed, all tests fail with the same
    /// error, without a retry.
    private record CreationResult(Optional<Cluster> made, Optional<Throwable> failed) implements AutoCloseable {
        static CreationResult attempt() {
            try {
                return new CreationResult(Optional.of(Cluster.create()), Optional.empty());
            } catch (IOException | RuntimeException | AssertionError failed) {
                return new CreationResult(Optional.empty(), Optional.of(failed));
            }
        }

        Cluster cluster() {
            return made.orElseThrow(() -> new AssertionError("no cluster could be made", failed.orElseThrow()));
        }

        @Override
        public void close() {
            made.ifPresent(Cluster::close);
        }
    }
}
