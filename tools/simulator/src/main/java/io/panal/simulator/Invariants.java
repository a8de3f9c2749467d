package io.panal.simulator;

import io.panal.api.address.Subnet;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SlotAddress;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the rules that must hold for every committed cluster state, whatever faults occur.
final class Invariants {
    /// The highest IPv4 address, 255.255.255.255, as a number.
    private static final long LAST_ADDRESS = 0xFFFF_FFFFL;

    /// The services that have ever used the order `start-first`, and so may have two live tasks in a slot.
    private final TreeSet<Id<Service>> everStartFirst = new TreeSet<>();

    /// Checks all invariants of the cluster state for a committed batch.
    ///
    /// @throws InvariantViolation if the batch violates an invariant
    void check(View before, Batch batch, View after) {
        TreeSet<Id<Service>> touched = new TreeSet<>();
        for (Change change : batch.changes()) {
            if (change instanceof Change.Put(Stored<?> object)) {
                if (object instanceof Task task) {
                    touched.add(task.serviceId());
                    after.tasks().find(task.id()).ifPresent(current -> {
                        before.tasks().find(task.id()).ifPresent(previous -> checkStatesOnlyAdvance(previous, current));
                        checkAssignedNodeIsActive(before.tasks().find(task.id()), current, after);
                        ExtensionInvariants.checkDependenciesRunFirst(before, current, after);
                    });
                } else if (object instanceof Service service) {
                    touched.add(service.id());
                    recordIfStartFirst(service);
                    before.services()
                            .find(service.id())
                            .ifPresent(previous -> ExtensionInvariants.checkScheduledRunIsDue(previous, service));
                }
            }
        }
        touched.forEach(service -> checkLiveTasksPerSlot(service, after));
        BudgetInvariant.check(before, batch, after);
        checkAddressesAreUnique(after);
        checkPortsAreUnique(after);
        checkLeasesHaveOwners(after);
        checkLeasesMatchOwners(after);
    }

    /// Checks that the index of IPv4 leases contains exactly the addresses of tasks, nodes, standalone containers,
    /// volumes and virtual IPs.
    private static void checkLeasesMatchOwners(View view) {
        Map<Id<Network>, Set<Long>> owned = new TreeMap<>();
        for (Task task : view.tasks().all()) {
            if (!task.isReleased()) {
                task.networksAttachments().forEach(attachment -> collectAddresses(attachment, owned));
            }
        }
        view.nodes()
                .all()
                .forEach(node -> node.attachments().forEach(attachment -> collectAddresses(attachment, owned)));
        view.guests().all().forEach(guest -> collectAddresses(guest.attachment(), owned));
        view.volumes()
                .all()
                .forEach(volume ->
                        volume.addresses().forEach(reserved -> collectAddresses(reserved.attachment(), owned)));
        for (Service service : view.services().all()) {
            for (Service.VirtualIp vip : service.endpoint().virtualIps()) {
                collectAddresses(new Task.Attachment(vip.networkId(), List.of(vip.addr()), List.of()), owned);
            }
        }
        for (Network network : view.networks().all()) {
            Set<Long> addresses = owned.getOrDefault(network.id(), new TreeSet<>());
            boolean isSame = view.leases().count(network.id(), 0, LAST_ADDRESS) == addresses.size()
                    && addresses.stream().allMatch(address -> view.leases().isTaken(network.id(), address));
            if (!isSame) {
                throw new InvariantViolation("leases match their owners: they differ in network %s"
                        .formatted(network.spec().name()));
            }
        }
    }

    /// Adds an attachment's IPv4 addresses, as numbers, to the network's set in `owned`.
    private static void collectAddresses(Task.Attachment attachment, Map<Id<Network>, Set<Long>> owned) {
        for (String text : attachment.addresses()) {
            long address = Subnet.parseOrInvalid(text);
            if (address != Subnet.INVALID) {
                owned.computeIfAbsent(attachment.network(), _ -> new TreeSet<>())
                        .add(address);
            }
        }
    }

    /// Checks that every allocated IP address belongs to an existing network and node. Also checks that a removed
    /// network stays in the cluster state only while tasks use the network.
    private static void checkLeasesHaveOwners(View view) {
        for (Task task : view.tasks().all()) {
            if (!task.isReleased()) {
                task.networksAttachments()
                        .forEach(attachment -> requireNetworkExists(attachment.network(), "task " + task.id(), view));
            }
        }
        for (Node node : view.nodes().all()) {
            node.attachments()
                    .forEach(attachment -> requireNetworkExists(attachment.network(), "node " + node.hostname(), view));
        }
        for (Guest guest : view.guests().all()) {
            requireNetworkExists(guest.network(), "container " + guest.container(), view);
            if (view.nodes().find(guest.node()).isEmpty()) {
                throw new InvariantViolation(
                        "every lease has an owner: container %s has an address, but its node is gone"
                                .formatted(guest.container()));
            }
        }
        for (Service service : view.services().all()) {
            service.endpoint()
                    .virtualIps()
                    .forEach(vip -> requireNetworkExists(
                            vip.networkId(), "service " + service.spec().name(), view));
        }
        for (Network network : view.networks().all()) {
            if (network.departing() && view.tasksIn(network.id()).isEmpty()) {
                throw new InvariantViolation(
                        "every lease has an owner: removed network %s stays although nobody uses it"
                                .formatted(network.spec().name()));
            }
        }
    }

    /// Throws [InvariantViolation] if the network is missing from the cluster state.
    ///
    /// @param owner the object with an address in the network, for the message
    private static void requireNetworkExists(Id<Network> network, String owner, View view) {
        if (view.networks().find(network).isEmpty()) {
            throw new InvariantViolation("every lease has an owner: %s has an address in network %s, which is gone"
                    .formatted(owner, network));
        }
    }

    /// Records a service that uses the update order `start-first`, and so may have two live tasks for a replica.
    private void recordIfStartFirst(Service service) {
        boolean isStartFirst = isStartFirst(service.spec())
                || service.previousSpec().filter(Invariants::isStartFirst).isPresent();
        if (isStartFirst) {
            everStartFirst.add(service.id());
        }
    }

    /// Returns whether the service's updates or rollbacks use the order `start-first`, or a release may.
    private static boolean isStartFirst(ServiceSpec spec) {
        boolean isLeftToRelease = !spec.routeClaim().routes().isEmpty()
                && spec.updateConfig().stream().allMatch(config -> config.order() == ServiceSpec.Order.UNSET);
        return isLeftToRelease
                || spec.updateConfig()
                        .filter(config -> config.order() == ServiceSpec.Order.START_FIRST)
                        .isPresent()
                || spec.rollbackConfig()
                        .filter(config -> config.order() == ServiceSpec.Order.START_FIRST)
                        .isPresent();
    }

    /// Checks that a task's actual and desired states never move backwards, and that the task never changes nodes.
    private static void checkStatesOnlyAdvance(Task previous, Task current) {
        boolean goesBack = current.status().state().compareTo(previous.status().state()) < 0
                || current.desiredState().compareTo(previous.desiredState()) < 0;
        if (goesBack) {
            throw new InvariantViolation("states only advance: task %s was %s (desired %s), is %s (desired %s)"
                    .formatted(
                            current.id(),
                            previous.status().state(),
                            previous.desiredState(),
                            current.status().state(),
                            current.desiredState()));
        }
        Optional<Id<Node>> node = previous.nodeId();
        if (node.isPresent() && !node.equals(current.nodeId())) {
            throw new InvariantViolation("a task keeps its node: task %s was on %s, is on %s"
                    .formatted(current.id(), node.get(), current.nodeId()));
        }
    }

    /// Checks that a newly scheduled task was not placed on a paused or drained node.
    private static void checkAssignedNodeIsActive(Optional<Task> previous, Task current, View after) {
        boolean isNewlyAssigned = current.status().state() == TaskState.ASSIGNED
                && previous.filter(Task::isAssigned).isEmpty();
        Optional<Node> node = current.nodeId().flatMap(after.nodes()::find);
        boolean isActive = node.filter(assignee -> assignee.spec().availability() == Node.Availability.ACTIVE)
                .isPresent();
        if (isNewlyAssigned && !isActive) {
            throw new InvariantViolation("only an active node is given tasks: task %s is given to %s"
                    .formatted(
                            current.id(),
                            node.map(assignee -> assignee.spec().availability() + " " + assignee.hostname())
                                    .orElse("none")));
        }
    }

    /// Checks that each replica of a service has at most one live task, or two with the update order
    /// `start-first`.
    private void checkLiveTasksPerSlot(Id<Service> service, View view) {
        int liveTasksMax = everStartFirst.contains(service) ? 2 : 1;
        Map<String, Integer> filled = new TreeMap<>();
        for (Task task : view.tasksOf(service)) {
            if (task.isLive()) {
                String place = task.isGlobal()
                        ? task.nodeId().map(Id::value).orElse("nowhere")
                        : Integer.toString(task.origin().slot());
                // Runs of a job may overlap; each has slots of its own.
                String slot = place + " of iteration " + task.origin().jobIteration();
                if (filled.merge(slot, 1, Integer::sum) > liveTasksMax) {
                    throw new InvariantViolation("a slot has at most %d live tasks: service %s has more in %s"
                            .formatted(liveTasksMax, service, place));
                }
            }
        }
    }

    /// Checks that no task IP address is allocated twice, and adds the addresses to `allocated`. As an exception,
    /// tasks of the same replica slot with a volume may share an address, if at most one of the tasks is live.
    private static void addUniqueTaskAddresses(View view, Set<String> allocated) {
        Set<SlotAddress> ofSlots = new LinkedHashSet<>();
        view.volumes().all().forEach(volume -> ofSlots.addAll(volume.addresses()));
        Set<String> ofLiveTasks = new TreeSet<>();
        for (Task task : view.tasks().all()) {
            for (Task.Attachment attachment :
                    task.isReleased() ? List.<Task.Attachment>of() : task.networksAttachments()) {
                if (view.revisionOf(task).spec().mounts().isEmpty()) {
                    addUniqueAddresses(attachment, allocated);
                    continue;
                }
                attachment
                        .addresses()
                        .forEach(address -> ofSlots.add(new SlotAddress(
                                task.serviceId(), task.origin().slot(), attachment.network(), address)));
                if (task.isLive()) {
                    addUniqueAddresses(attachment, ofLiveTasks);
                }
            }
        }
        ofSlots.forEach(address -> addUniqueAddresses(address.attachment(), allocated));
    }

    /// Checks that no IP address, subnet or VXLAN ID is allocated twice.
    private static void checkAddressesAreUnique(View view) {
        TreeSet<String> allocated = new TreeSet<>();
        addUniqueTaskAddresses(view, allocated);
        view.guests().all().forEach(guest -> addUniqueAddresses(guest.attachment(), allocated));
        for (Node node : view.nodes().all()) {
            node.attachments().forEach(attachment -> addUniqueAddresses(attachment, allocated));
        }
        for (Service service : view.services().all()) {
            for (Service.VirtualIp address : service.endpoint().virtualIps()) {
                if (!address.addr().isEmpty()) {
                    addUnique("address", address.networkId() + " " + withoutPrefix(address.addr()), allocated);
                }
            }
        }
        for (Network network : view.networks().all()) {
            network.allocation().ifPresent(allocation -> {
                addUnique("VXLAN id", "vxlan " + allocation.vxlanId(), allocated);
                if (!network.departing()) {
                    allocation.subnets().forEach(subnet -> addUnique("subnet", subnet.subnet(), allocated));
                }
            });
        }
    }

    /// Adds an attachment's IP addresses to `allocated`, and throws [InvariantViolation] on a duplicate.
    private static void addUniqueAddresses(Task.Attachment attachment, Set<String> allocated) {
        for (String address : attachment.addresses()) {
            addUnique("address", attachment.network() + " " + withoutPrefix(address), allocated);
        }
    }

    /// Strips the prefix length from an address in CIDR notation.
    private static String withoutPrefix(String address) {
        int slash = address.indexOf('/');
        return slash < 0 ? address : address.substring(0, slash);
    }

    /// Checks that no ingress port is published twice, and that no host port is used twice on a node.
    private static void checkPortsAreUnique(View view) {
        TreeSet<String> allocated = new TreeSet<>();
        for (Service service : view.services().all()) {
            for (PortConfig port : service.endpoint().ports()) {
                if (port.publishMode() == PortConfig.PublishMode.INGRESS) {
                    addUnique(
                            "published port",
                            port.protocol() + " " + port.publishedPort() + bindAddressSuffix(port),
                            allocated);
                }
            }
        }
        for (Task task : view.tasks().all()) {
            boolean holds = task.isAssigned() && !task.isEnded() && task.desiredState() == TaskState.RUNNING;
            if (holds) {
                for (PortConfig port : view.revisionOf(task).hostPorts()) {
                    if (port.publishedPort() != 0) {
                        String place = task.nodeId().map(Id::value).orElse("");
                        addUnique(
                                "host port",
                                place + " " + port.protocol() + " " + port.publishedPort() + bindAddressSuffix(port),
                                allocated);
                    }
                }
            }
        }
    }

    /// Returns ` on ADDRESS` for a port that is bound to a specific address, or an empty string.
    private static String bindAddressSuffix(PortConfig port) {
        return port.address().isEmpty() ? "" : " on " + port.address();
    }

    /// Adds a value to the set of allocated resources.
    ///
    /// @throws InvariantViolation if the value is already allocated
    private static void addUnique(String resourceKind, String value, Set<String> allocated) {
        if (!allocated.add(value)) {
            throw new InvariantViolation("no %s is given twice: %s is".formatted(resourceKind, value));
        }
    }
}
