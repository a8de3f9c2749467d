package io.panal.node.manager;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.link.ManagerLinks;
import io.panal.consensus.log.DiskRoom;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Waits until a halted manager can continue, and then tells its owner how.
public final class ManagerRecovery {
    private static final System.Logger LOG = System.getLogger(ManagerRecovery.class.getName());
    private static final Duration PAUSE = Duration.ofSeconds(2);
    /// Opening a log may load a large snapshot.
    private static final Duration OPEN_AGAIN = Duration.ofSeconds(5);
    /// Enough for a manager that does not lead to name the leader, and for the leader to answer.
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);

    private final Owner owner;
    private final DiskRoom room;
    private final ManagerLinks links;
    private volatile Optional<String> logged = Optional.empty();

    /// The node of the manager. The last two methods do nothing unless [#has] the role.
    public interface Owner {
        /// Whether this is still the node's manager role.
        boolean has(ManagerRole role);

        /// `host:port` of the other managers.
        List<String> otherManagers();

        /// Opens the same log again.
        void reopen(ManagerRole halted);

        /// Moves the log away, and joins the other managers as a new member.
        void replaceLog(ManagerRole damaged);
    }

    public ManagerRecovery(Owner owner, DiskRoom room, ManagerLinks links) {
        this.owner = owner;
        this.room = room;
        this.links = links;
    }

    /// Returns at once.
    public void begin(ManagerRole role) {
        Halt halt = role.halt().orElseThrow();
        if (halt.cause() != Halt.Cause.OTHER || !logged.equals(Optional.of(halt.why()))) {
            logged = Optional.of(halt.why());
            LOG.log(ERROR, () -> "manager halted reason=" + halt.why());
        }
        start(role, halt.cause());
    }

    /// Handles a manager that the others have removed from the log. Usually its node becomes a worker next. If it is
    /// promoted again before that, its log is as useless as a damaged one. Returns at once.
    public void beginAfterRemoval(ManagerRole role) {
        LOG.log(INFO, "the other managers removed this one from the log");
        start(role, Halt.Cause.DAMAGE);
    }

    private void start(ManagerRole role, Halt.Cause cause) {
        Thread _ = Thread.ofVirtual().name("manager-recovery").start(() -> {
            try {
                recover(role, cause);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void recover(ManagerRole role, Halt.Cause cause) throws InterruptedException {
        if (cause == Halt.Cause.OTHER) {
            Thread.sleep(OPEN_AGAIN);
        }
        while (owner.has(role)
                && (room.shortageAfterOne().isPresent() || (cause == Halt.Cause.DAMAGE && !hasQuorumWithout()))) {
            Thread.sleep(PAUSE);
        }
        if (cause == Halt.Cause.DAMAGE) {
            owner.replaceLog(role);
        } else {
            owner.reopen(role);
        }
    }

    /// A leader introduces a manager only after a majority has confirmed its leadership. This member takes no part in
    /// that, so the others have every write that was ever acknowledged.
    private boolean hasQuorumWithout() throws InterruptedException {
        for (String other : owner.otherManagers()) {
            try {
                var _ = links.introduce(other, ASK_TIMEOUT);
                return true;
            } catch (IOException refused) {
                LOG.log(DEBUG, () -> "no state from manager=%s reason=%s".formatted(other, refused.getMessage()));
            }
        }
        return false;
    }
}
