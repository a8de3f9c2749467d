package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.sharing.LeaderWord;
import java.util.List;

/// A message from the leader to a node.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Downward {
    /// The session is open. The node must report all its tasks again.
    record Welcome(String session) implements Downward {}

    /// The first orders of a session.
    ///
    /// @param files see [LastOrders]
    record Orders(String session, Assignments assignments, List<String> files) implements Downward {}

    /// Changes to the previous orders of the session.
    ///
    /// @param files see [LastOrders]
    record Changes(String session, OrderChanges changes, List<String> files) implements Downward {}

    /// The answer to [Upward.Hosts].
    ///
    /// @param status an HTTP status; 200 for success
    /// @param why the error message for the user
    record Hosted(Id<Guest> guest, int status, String why) implements Downward {}

    /// A message about images that nodes fetch from each other.
    record OfImages(LeaderWord word) implements Downward {}

    /// The log contains the node's [Upward.Parting] or [Upward.Farewell].
    record Released() implements Downward {}

    /// Comes instead of [Welcome], because another host has this node's identity. Never sent to release 0.1.0.
    ///
    /// @param address of that host
    /// @param isAlive whether it has been heard since this host first asked; if not, this host asks again
    record Taken(String address, boolean isAlive) implements Downward {}
}
