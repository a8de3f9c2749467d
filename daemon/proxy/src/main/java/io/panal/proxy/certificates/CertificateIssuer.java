package io.panal.proxy.certificates;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Certificate;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Secret;
import io.panal.api.route.CertificateSource;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import io.panal.kernel.system.LastingThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Obtains and renews the certificates of routes according to the [CertificatePlan], while this manager leads.
/// Thread-safe.
public final class CertificateIssuer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CertificateIssuer.class.getName());

    /// The longest interval between checks for certificates to issue or renew. A longer sleep would be unreliable,
    /// because the due times use the wall clock, which may be changed.
    private static final Duration RECONCILE_INTERVAL_MAX = Duration.ofMinutes(1);

    /// The pause after a certificate change could not be stored or an ACME job has failed.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    /// The maximum number of ACME jobs that run in parallel.
    private static final int CONCURRENT_ORDERS_MAX = 8;

    /// Limits the certificates in one command, so that even the largest certificates fit into a Raft log entry.
    private static final int CERTIFICATES_PER_BATCH = 50;

    /// Reads the cluster state, and commits certificate changes through Raft.
    private final Log log;
    /// Wakes the thread that reconciles the certificates.
    private final Semaphore changes = new Semaphore(0);
    /// The threads of the active ACME jobs, by hostname.
    private final Map<String, Thread> running = new ConcurrentHashMap<>();
    /// Runs the loop that obtains and renews certificates.
    private final Thread thread = LastingThreads.virtual("certificates").unstarted(this::run);

    /// The HTTPS settings with which the running jobs were started; used only on the issuer's thread.
    private HttpsSettings settings = new HttpsSettings(Map.of());

    /// The issuer's access to the manager: leadership, cluster state and commands.
    public interface Log {
        /// Returns whether this manager is currently the Raft leader.
        boolean isLeading();

        /// Returns this manager's current copy of the cluster state.
        View view();

        /// Has the leader execute a command, and returns when [#view] contains the result.
        Response submit(Command command) throws InterruptedException;
    }

    /// Starts the issuer's thread, which stays idle unless this manager leads.
    public CertificateIssuer(Log log) {
        this.log = log;
        thread.start();
    }

    /// Triggers a new pass over the certificates, for example when the leader may have changed. Never blocks.
    public void wake() {
        changes.release();
    }

    /// Wakes the issuer to recheck which certificates are needed, if services, certificates or the swarm's
    /// settings have changed. Never blocks.
    @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
    public void onStateChanged(View before, View after) {
        if (hasRoutesOrCertificates(after)
                && (before.services() != after.services()
                        || before.certificates() != after.certificates()
                        || !before.cluster().equals(after.cluster()))) {
            wake();
        }
    }

    /// Returns whether any service requests an HTTPS route, the dashboard is served, or any certificate is stored.
    private static boolean hasRoutesOrCertificates(View view) {
        return view.certificates().size() > 0
                || Routes.hasClaimants(view)
                || view.dashboard().isPresent();
    }

    /// Reconciles the certificates on each change or timer, until interrupted.
    private void run() {
        try {
            Duration pause = Duration.ZERO;
            while (true) {
                boolean _ = changes.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
                changes.drainPermits();
                pause = reconcile();
            }
        } catch (InterruptedException _) {
            running.values().forEach(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
    }

    /// Starts obtaining or renewing the TLS certificates of routes that are due.
    ///
    /// @return the time until the next check, if nothing changes
    private Duration reconcile() throws InterruptedException {
        boolean isLeading = log.isLeading();

        // Read before the view: otherwise a job that ends in between would have stored a result that the view
        // lacks.
        Set<String> busy = Set.copyOf(running.keySet());
        View view = log.view();
        // A running job would continue with the previous ACME directory, and block the hostname for the new
        // directory.
        if (!isLeading || !view.httpsSettings().equals(settings)) {
            running.values().forEach(Thread::interrupt);
            settings = view.httpsSettings();
        }
        if (!isLeading || !hasRoutesOrCertificates(view)) {
            return RECONCILE_INTERVAL_MAX;
        }
        Instant now = Instant.now();
        try {
            if (view.issuer().isEmpty() && !Routes.hosts(view).isEmpty()) {
                submit(new Command.CreateIssuer(LocalCa.create(now)));
                return Duration.ZERO;
            }
            CertificatePlan plan = CertificatePlan.of(view, now);
            storeLocalChanges(plan, view, now);
            var jobs = new AcmeJobs(view, log, InetAddress::getAllByName);
            plan.obtain().forEach(job -> startJobIfIdle(job, busy, () -> jobs.obtain(job)));
            plan.inquire().forEach(job -> startJobIfIdle(job, busy, () -> jobs.refreshRenewalTime(job)));
            plan.abandon().forEach(job -> startJobIfIdle(job, busy, () -> jobs.abandon(job)));
            return plan.askAgain()
                    .map(at -> Duration.between(now, at))
                    .filter(wait -> wait.compareTo(RECONCILE_INTERVAL_MAX) < 0)
                    .orElse(RECONCILE_INTERVAL_MAX);
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "could not store certificates, trying again reason=" + failed.getMessage());
            Thread.sleep(RETRY_DELAY);
            return Duration.ZERO;
        }
    }

    /// Stores one batch of the changes that need no ACME server: certificates from secrets or the swarm's CA, and
    /// removals. The commit triggers the next pass.
    private void storeLocalChanges(CertificatePlan plan, View view, Instant now)
            throws IOException, InterruptedException {
        List<Certificate> put = new ArrayList<>();
        for (CertificatePlan.Job job : plan.obtain()) {
            if (put.size() < CERTIFICATES_PER_BATCH && !(job.source() instanceof CertificateSource.Acme)) {
                put.add(obtainLocally(job, view, now));
            }
        }
        List<Certificate> gone =
                plan.forget().stream().limit(CERTIFICATES_PER_BATCH).toList();
        if (!put.isEmpty() || !gone.isEmpty()) {
            submit(new Command.StoreCertificates(put, gone));
        }
    }

    /// Obtains a host's TLS certificate without ACME, from the user's secret or from the swarm's CA. Returns the
    /// host's certificate record, updated with the new certificate or with the failure.
    private static Certificate obtainLocally(CertificatePlan.Job job, View view, Instant now) {
        String host = job.present().host();
        try {
            return job.present()
                    .withIssued(
                            job.source() instanceof CertificateSource.UserSupplied(Secret secret)
                                    ? UserCertificates.read(secret, host)
                                    : new LocalCa(view.issuer().orElseThrow()).issue(host, now));
        } catch (IOException wrong) {
            return job.recordFailure(String.valueOf(wrong.getMessage()), false, now, Optional.empty());
        }
    }

    /// Commits a command through Raft, and throws on any other outcome.
    private void submit(Command command) throws IOException, InterruptedException {
        Response response = log.submit(command);
        if (!(response instanceof Response.Done)) {
            throw new IOException(response.toString());
        }
    }

    /// A blocking ACME job for one hostname, which runs on a virtual thread.
    private interface AcmeJobAction {
        /// Executes the job. An `IOException` causes a retry after a delay.
        void run() throws IOException, InterruptedException;
    }

    /// Starts an ACME job in the background, unless the hostname is in `busy` or too many jobs run.
    private void startJobIfIdle(CertificatePlan.Job job, Set<String> busy, AcmeJobAction work) {
        String host = job.present().host();
        if (job.source() instanceof CertificateSource.Acme
                && !busy.contains(host)
                && running.size() < CONCURRENT_ORDERS_MAX) {
            Thread worker = Thread.ofVirtual().name("acme " + host).unstarted(() -> runJob(host, work));
            running.put(host, worker);
            worker.start();
        }
    }

    /// Runs a hostname's ACME job, and then triggers the next reconciliation, after a delay on failure.
    private void runJob(String host, AcmeJobAction work) {
        try {
            try {
                work.run();
            } catch (IOException failed) {
                LOG.log(
                        WARNING,
                        () -> "an order was interrupted, trying again host=%s reason=%s".formatted(host, failed));
                Thread.sleep(RETRY_DELAY);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            running.remove(host);
            wake();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
