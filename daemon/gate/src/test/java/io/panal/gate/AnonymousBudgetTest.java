package io.panal.gate;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests the limits for browsers that have not signed in, in virtual time.
class AnonymousBudgetTest implements Gate.State {
    private long nanos;
    private final AnonymousBudget budget = new AnonymousBudget(this, () -> nanos);
    private final AtomicInteger queries = new AtomicInteger();
    private final Semaphore responses = new Semaphore(0);

    @Override
    public Optional<View> localView() {
        return Optional.of(View.EMPTY);
    }

    @Override
    public View view() {
        queries.incrementAndGet();
        responses.acquireUninterruptibly();
        return View.EMPTY;
    }

    private int countAdmitted(String source) {
        for (int count = 0; count < 1000; count++) {
            try {
                budget.charge(source);
            } catch (HttpRefusal _) {
                return count;
            }
        }
        throw new AssertionError("the budget has no end");
    }

    @Test
    void anAddressHasABurstAndThenARate() {
        assertThat(countAdmitted("a")).isEqualTo(120);
        nanos += Duration.ofSeconds(5).toNanos();
        assertThat(countAdmitted("a")).isEqualTo(10);
        assertThat(countAdmitted("b")).isEqualTo(120);
    }

    @Test
    void manyAddressesLeaveANewOneEnoughToSignIn() {
        IntStream.range(0, 11_000).forEach(number -> countAdmitted("bot" + number));

        assertThat(countAdmitted("ana")).isEqualTo(6);
    }

    @Test
    void waitingClientsShareOneQueryThatBeginsAfterTheirArrival() throws Exception {
        List<FutureTask<View>> requests = new ArrayList<>();
        for (int count = 0; count < 20; count++) {
            requests.add(new FutureTask<>(budget::fetchView));
            Thread thread = Thread.ofPlatform().start(requests.getLast());
            while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
        }

        responses.release(20);

        for (FutureTask<View> request : requests) {
            assertThat(request.get()).isSameAs(View.EMPTY);
        }
        assertThat(queries).hasValue(2);
    }
}
