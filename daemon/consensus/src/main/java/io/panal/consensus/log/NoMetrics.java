package io.panal.consensus.log;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.util.TimeDuration;

/// Discards Ratis's own metrics, which nothing reads: Panal measures the log from outside.
///
/// Ratis loads this class as a service. The default implementation keeps each timer's samples in a sorted map,
/// which took 3 % of a manager's CPU time during writes.
public final class NoMetrics extends MetricRegistries {
    /// Creates the no-op registries. Public for the service loader.
    public NoMetrics() {}

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo name) {
        return new NoOpRegistry(name);
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo name) {
        return Optional.empty();
    }

    @Override
    public boolean remove(MetricRegistryInfo name) {
        return false;
    }

    @Override
    public void clear() {}

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.of();
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return List.of();
    }

    @Override
    public void addReporterRegistration(Consumer<RatisMetricRegistry> start, Consumer<RatisMetricRegistry> stop) {}

    @Override
    public void enableJmxReporter() {}

    @Override
    public void enableConsoleReporter(TimeDuration period) {}

    /// A metric registry that records nothing, and doubles as every counter and timer.
    private record NoOpRegistry(MetricRegistryInfo getMetricRegistryInfo)
            implements RatisMetricRegistry, LongCounter, Timekeeper, Timekeeper.Context {
        @Override
        public Timekeeper timer(String name) {
            return this;
        }

        @Override
        public LongCounter counter(String name) {
            return this;
        }

        @Override
        public <T> void gauge(String name, Supplier<Supplier<T>> value) {}

        @Override
        public boolean remove(String name) {
            return false;
        }

        @Override
        public void inc(long more) {}

        @Override
        public void dec(long less) {}

        @Override
        public long getCount() {
            return 0;
        }

        @Override
        public Context time() {
            return this;
        }

        @Override
        public long stop() {
            return 0;
        }
    }
}
