package io.panal.builder.dockerfile;

import java.io.OutputStream;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies the builds that share cached steps and cache mounts, and holds the limits of a deployer's build.
///
/// An administrator's builds of a stack share nothing with the deployers' builds of that stack, because an
/// administrator's command may run with the host's network.
///
/// @param stack the stack for which the images are reserved; empty for a build outside any stack
/// @param guard the limits of a deployer's build; empty for an administrator's build
public record BuildScope(String stack, Optional<BuildGuard> guard) {
    /// The scope of administrators' builds outside any stack.
    public static final BuildScope HOST = new BuildScope("", Optional.empty());
    /// Matches a [#prefix] of deployers in a name, and captures the stack.
    private static final Pattern DEPLOYER_PREFIX = Pattern.compile("deployer=([^=]+)=");

    /// Returns whether the restrictions for deployers apply.
    public boolean isConfined() {
        return guard.isPresent();
    }

    /// Returns the start of this scope's cache keys and stored names. No image reference can contain `=`.
    public String prefix() {
        return stack.isEmpty() ? "" : "%s=%s=".formatted(isConfined() ? "deployer" : "admin", stack);
    }

    /// Returns the stack whose deployers own a stored image name or cache mount; empty for any other name.
    public static Optional<String> findStack(String name) {
        Matcher prefix = DEPLOYER_PREFIX.matcher(name);
        return prefix.find() ? Optional.of(prefix.group(1)) : Optional.empty();
    }

    /// Throws the reason if the build has been stopped.
    void requireRunning() throws BuildException {
        if (guard.isPresent()) {
            guard.get().requireRunning();
        }
    }

    /// Fails a deployer's build if an amount exceeds a limit.
    void requireWithin(BuildLimit limit, long amount) throws BuildException {
        if (isConfined()) {
            limit.require(amount);
        }
    }

    /// Returns a stream that fails once the build has been stopped.
    OutputStream watch(OutputStream out) {
        return guard.isPresent() ? guard.get().watch(out) : out;
    }
}
