package io.panal.program;

import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Prevents slow DNS servers from stalling the daemon. Puts a timeout on JMX's lookup of the local host name, and
/// keeps all lookups off the carriers of virtual threads.
///
/// Ratis 3.3.0 gets the text for a lock file from JMX, which tolerates a failed lookup. On a host that is missing
/// from `/etc/hosts`, each unresponsive name server would delay a manager's start by ten seconds.
///
/// Java uses only the first resolver provider on the class path, and dnsjava 3.7.1 has a provider too, which
/// hides later ones even while it is switched off. This class is therefore in the first jar.
public final class LocalHostLookup extends InetAddressResolverProvider {
    /// The time limit for the hostname lookup of Java's management beans.
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    @Override
    public String name() {
        return "panal";
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        return new Resolver(configuration.builtinResolver());
    }

    /// Returns whether the current DNS lookup comes from Java's management beans, by inspecting the call stack.
    /// The host name cannot show that, because a user may look up the same name, for example for a registry.
    private static boolean isCalledByManagementBeans() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("sun.management.")));
    }

    /// Wraps the JDK's DNS resolver, so that a slow lookup stalls neither JMX nor the carriers of virtual threads.
    /// Lookups from both run on separate platform threads, with a timeout for JMX.
    private record Resolver(InetAddressResolver system) implements InetAddressResolver {
        @Override
        public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
            if (!isCalledByManagementBeans()) {
                return Thread.currentThread().isVirtual()
                        ? lookUpOnPlatformThread(host, policy)
                        : system.lookupByName(host, policy);
            }
            var lookup = new FutureTask<>(() -> system.lookupByName(host, policy));
            Thread.ofPlatform().daemon().name("local-host-lookup").start(lookup);
            try {
                return lookup.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException failed) {
                throw new UnknownHostException("%s: %s".formatted(host, failed));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new UnknownHostException(host + ": interrupted");
            }
        }

        /// Resolves a name without blocking a carrier thread. Otherwise, with an unresponsive name server, one
        /// lookup for each CPU would stall all virtual threads, and thereby the daemon's start.
        private Stream<InetAddress> lookUpOnPlatformThread(String host, LookupPolicy policy)
                throws UnknownHostException {
            try {
                return SingleUseThread.run(() -> system.lookupByName(host, policy));
            } catch (UnknownHostException unknown) {
                throw unknown;
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        @Override
        public String lookupByAddress(byte[] address) throws UnknownHostException {
            return system.lookupByAddress(address);
        }
    }
}
