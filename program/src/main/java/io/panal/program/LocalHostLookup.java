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

/// Limits how long Java's management beans wait for the address of this host, and keeps all lookups off the
/// carriers of virtual threads.
///
/// Ratis 3.3.0 asks the beans for the text in its lock file, and they go on if the lookup fails. On a host that is
/// not in its own `/etc/hosts`, each silent name server would delay a manager's start by ten seconds.
///
/// Java uses only the first provider on the class path, and dnsjava has one too. So this one is in the first jar
/// (`findings/dnsjava-hides-other-resolver-providers.sh`).
public final class LocalHostLookup extends InetAddressResolverProvider {
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    @Override
    public String name() {
        return "panal";
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        return new Resolver(configuration.builtinResolver());
    }

    /// The name alone does not tell, because a user may give it too, as that of a registry.
    private static boolean isCalledByManagementBeans() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("sun.management.")));
    }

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

        /// Resolves a name without holding a carrier. Otherwise one lookup for each CPU at a silent name server
        /// would stop all virtual threads, and with them the daemon's start.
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
