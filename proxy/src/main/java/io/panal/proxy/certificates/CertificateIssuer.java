package io.panal.proxy.certificates;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Certificate;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Secret;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.CertificateSource;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import io.panal.kernel.system.LastingThreads;
import java.io.IOException;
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

/// Follows the [CertificatePlan] while this manager leads. Safe for concurrent use.
public final class CertificateIssuer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CertificateIssuer.class.getName());

    /// The plan has times of day, and the clock may be set.
    private static final Duration RECONCILE_INTERVAL_MAX = Duration.ofMinutes(1);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    private static final int CONCURRENT_ORDERS_MAX = 8;

    /// So many of the largest certificates fit into an entry of the log.
    private static final int CERTIFICATES_PER_BATCH = 50;

    private final Log log;
    private final Semaphore changes = new Semaphore(0);
    private final Map<String, Thread> running = new ConcurrentHashMap<>();
    private final Thread thread = LastingThreads.virtual("certificates").unstarted(this::run);

    /// The settings of the running jobs; used only on the thread.
    private HttpsSettings settings = new HttpsSettings(Map.of());

    /// What the issuer needs of its manager.
    public interface Log {
        boolean isLeading();

        View view();

        /// Returns when [#view] has the result.
        Response submit(Command command) throws InterruptedException;
    }

    public CertificateIssuer(Log log) {
        this.log = log;
        thread.start();
    }

    /// Call this when the leader may have changed; never blocks.
    public void wake() {
        changes.release();
    }

    /// Call this after each change of the state; never blocks.
    @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
    public void onStateChanged(View before, View after) {
        if (hasRoutesOrCertificates(after)
                && (before.services() != after.services()
                        || before.certificates() != after.certificates()
                        || !before.cluster().equals(after.cluster()))) {
            wake();
        }
    }

    private static boolean hasRoutesOrCertificates(View view) {
        return view.certificates().size() > 0 || Routes.hasClaimants(view);
    }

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

    /// @return the time until the next round, if nothing changes
    private Duration reconcile() throws InterruptedException {
        boolean isLeading = log.isLeading();

        // Before the view: a job that ends in between has stored what the view would lack.
        Set<String> busy = Set.copyOf(running.keySet());
        View view = log.view();
        // A job would go on with the former directory, and keep its name from the new one.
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
            var jobs = new AcmeJobs(view, log);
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

    /// Does a part of what needs no other server. Storing it causes the next round.
    private void storeLocalChanges(CertificatePlan plan, View view, Instant now) throws IOException, InterruptedException {
        List<Certificate> put = new ArrayList<>();
        for (CertificatePlan.Job job : plan.obtain()) {
            if (put.size() < CERTIFICATES_PER_BATCH && !(job.source() instanceof CertificateSource.Acme)) {
                put.add(obtainLocally(job, view, now));
            }
        }
        List<Certificate> gone = plan.forget().stream().limit(CERTIFICATES_PER_BATCH).toList();
        if (!put.isEmpty() || !gone.isEmpty()) {
            submit(new Command.StoreCertificates(put, gone));
        }
    }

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

    private void submit(Command command) throws IOException, InterruptedException {
        Response response = log.submit(command);
        if (!(response instanceof Response.Done)) {
            throw new IOException(response.toString());
        }
    }

    private interface AcmeJobAction {
        void run() throws IOException, InterruptedException;
    }

    private void startJobIfIdle(CertificatePlan.Job job, Set<String> busy, AcmeJobAction work) {
        String host = job.present().host();
        if (job.source() instanceof CertificateSource.Acme && !busy.contains(host) && running.size() < CONCURRENT_ORDERS_MAX) {
            Thread worker = Thread.ofVirtual().name("acme " + host).unstarted(() -> runJob(host, work));
            running.put(host, worker);
            worker.start();
        }
    }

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
