package io.panal.bench;

import io.panal.api.codec.Codec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// JMH microbenchmarks of the per-task costs in a leader's turn (lookup, apply, encode, decode), in a small and a
/// large cluster state.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(1)
public class Parts {
    private static final int CHANGES_PER_BATCH = 1_000;

    @Param({"10000", "300000"})
    public int tasks;

    private final SplittableRandom random = new SplittableRandom(1);
    private View view = View.EMPTY;
    private List<Task> allTasks = List.of();
    private Batch batch = new Batch(Instant.EPOCH, List.of());
    private byte[] encodedBatch = {};

    /// Builds a cluster state with 1,000 workers and the parameterized number of tasks, and a sample batch.
    @Setup
    public void fill() {
        view = new Fleet(1_000).addRunningServices(tasks / 100, 100).view();
        allTasks = List.copyOf(view.tasks().all());
        batch = randomShutdownBatch();
        encodedBatch = Codec.BINARY.write(batch);
    }

    private Batch randomShutdownBatch() {
        return new Batch(
                Fleet.START_TIME,
                random.ints(CHANGES_PER_BATCH, 0, tasks)
                        .<Change>mapToObj(at -> new Change.Put(allTasks.get(at).withDesiredState(TaskState.SHUTDOWN)))
                        .toList());
    }

    /// Measures the lookup of a random task by id.
    @Benchmark
    public Optional<Task> find() {
        return view.tasks().find(allTasks.get(random.nextInt(tasks)).id());
    }

    /// Measures building a batch of task changes and applying the batch to the state, per change.
    @Benchmark
    @OperationsPerInvocation(CHANGES_PER_BATCH)
    public View apply() {
        return view.after(randomShutdownBatch());
    }

    /// Measures serializing a batch for the Raft log, per change.
    @Benchmark
    @OperationsPerInvocation(CHANGES_PER_BATCH)
    public byte[] encode() {
        return Codec.BINARY.write(batch);
    }

    /// Measures deserializing a batch from a Raft log entry, per change.
    @Benchmark
    @OperationsPerInvocation(CHANGES_PER_BATCH)
    public Batch decode() {
        return Codec.BINARY.read(encodedBatch, Batch.class);
    }
}
