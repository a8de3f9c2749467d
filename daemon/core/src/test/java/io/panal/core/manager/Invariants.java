package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Network;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Asserts the invariants that every committed cluster state must satisfy, such as unique slots, addresses and
/// ports.
final class Invariants {
    private Invariants() {}

    static void check(View before, View after) {
        assertUniqueSlots(after);
        assertUniqueAddresses(after);
        assertUniquePorts(after);
        assertTaskStatesOnlyAdvance(before, after);
        assertNoOrphanedTasks(after);
        assertNoDanglingAttachments(after);
    }

    /// Asserts that no object has an address in a deleted network, and that a removed network remains only while
    /// tasks still use the network.
    private static void assertNoDanglingAttachments(View view) {
        for (Task task : view.tasks().all()) {
            if (!task.isReleased()) {
                task.networksAttachments()
                        .forEach(attachment -> assertThat(view.networks().find(attachment.network()))
                                .as("the network of %s", task)
                                .isPresent());
            }
        }
        view.nodes()
                .all()
                .forEach(node -> node.attachments()
                        .forEach(attachment -> assertThat(view.networks()
                                        .require(attachment.network())
                                        .spec()
                                        .ingress())
                                .as("an address of %s", node)
                                .isTrue()));
        view.guests().all().forEach(guest -> {
            assertThat(view.networks().find(guest.network()))
                    .as("the network of %s", guest)
                    .isPresent();
            assertThat(view.nodes().find(guest.node()))
                    .as("the node of %s", guest)
                    .isPresent();
        });
        view.services()
                .all()
                .forEach(service -> service.endpoint()
                        .virtualIps()
                        .forEach(vip -> assertThat(view.networks().find(vip.networkId()))
                                .as("the network of %s", service)
                                .isPresent()));
        view.networks().all().stream()
                .filter(Network::departing)
                .forEach(network -> assertThat(view.tasksIn(network.id()))
                        .as("tasks that are still ending on %s", network)
                        .isNotEmpty());
    }

    private static void assertUniqueSlots(View view) {
        Map<String, List<Task>> filled = new TreeMap<>();
        for (Task task : view.tasks().all()) {
            if (task.isLive()) {
                String place = task.isGlobal()
                        ? task.nodeId().orElseThrow().value()
                        : Integer.toString(task.origin().slot());
                filled.computeIfAbsent(task.serviceId() + "/" + place, _ -> new ArrayList<>())
                        .add(task);
            }
        }
        filled.forEach((slot, tasks) -> assertThat(tasks)
                .as("slot %s", slot)
                .hasSizeLessThanOrEqualTo(isStartFirst(tasks.getFirst(), view) ? 2 : 1));
    }

    /// Returns whether the task's service uses the start-first update order, which the tests mark with the name
    /// prefix `first`.
    ///
    /// With that order, a slot has two tasks during an update, and after an update that changed the order.
    private static boolean isStartFirst(Task task, View view) {
        return view.services()
                .find(task.serviceId())
                .filter(service -> service.spec().name().startsWith("first"))
                .isPresent();
    }

    private static void assertUniqueAddresses(View view) {
        List<String> allocations = new ArrayList<>();
        for (Task task : view.tasks().all()) {
            if (!task.isReleased()) {
                task.networksAttachments()
                        .forEach(attachment ->
                                allocations.add(attachment.network().value() + attachment.addresses()));
            }
        }
        view.nodes()
                .all()
                .forEach(node -> node.attachments()
                        .forEach(attachment ->
                                allocations.add(attachment.network().value() + attachment.addresses())));
        view.guests()
                .all()
                .forEach(guest -> allocations.add(
                        guest.network().value() + guest.attachment().addresses()));
        for (Service service : view.services().all()) {
            service.endpoint()
                    .virtualIps()
                    .forEach(vip -> allocations.add(vip.networkId().value() + "[" + vip.addr() + "]"));
        }
        for (Network network : view.networks().all()) {
            network.allocation().ifPresent(allocation -> {
                allocations.add("vxlan" + allocation.vxlanId());
                if (!network.departing()) {
                    allocation.subnets().forEach(subnet -> allocations.add(subnet.subnet()));
                }
            });
        }
        assertThat(allocations).doesNotHaveDuplicates();
    }

    private static void assertUniquePorts(View view) {
        List<String> publishedPorts = new ArrayList<>();
        for (Service service : view.services().all()) {
            for (PortConfig port : service.endpoint().ports()) {
                publishedPorts.add(port.protocol() + " " + port.publishedPort());
            }
        }
        assertThat(publishedPorts).doesNotHaveDuplicates();
    }

    private static void assertTaskStatesOnlyAdvance(View before, View after) {
        for (Task was : before.tasks().all()) {
            after.tasks().find(was.id()).ifPresent(is -> {
                assertThat(is.status().state())
                        .isGreaterThanOrEqualTo(was.status().state());
                assertThat(is.desiredState()).isGreaterThanOrEqualTo(was.desiredState());
                was.nodeId().ifPresent(node -> assertThat(is.nodeId()).contains(node));
            });
        }
    }

    private static void assertNoOrphanedTasks(View view) {
        for (Task task : view.tasks().all()) {
            assertThat(view.revisions().find(task.origin().revision()))
                    .as("the revision of %s", task)
                    .isPresent();
            if (view.services().find(task.serviceId()).isEmpty()) {
                assertThat(task.desiredState()).isEqualTo(TaskState.REMOVE);
            }
        }
    }
}
