package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Label;
import io.panal.api.model.Problem;
import io.panal.core.access.PrivilegedServices;
import io.panal.core.store.View;
import java.util.List;

/// Finds privileged services in non-admin users' stacks, unless an administrator has accepted the risk. Such
/// services can exist after an upgrade.
final class PrivilegeProblems {
    private PrivilegeProblems() {}

    /// Returns a note for each privileged service that the stack's non-admin users could exploit.
    static List<Problem> of(Observation observation) {
        View view = observation.view();
        return view.stacksWithDeployers()
                .flatMap(stack -> view.servicesOfStack(stack).stream())
                .filter(service -> !service.isConfined()
                        && PrivilegedServices.warning(service.spec(), view).isPresent())
                .map(service -> Problem.of(
                        Problem.Subject.of(service),
                        new Condition(
                                Condition.Kind.SERVICES,
                                "privileged",
                                Condition.Severity.NOTE,
                                observation.toWallClock(service.meta().createdAt()),
                                "service %s is privileged, and its stack has deployers, who may reach its node through it"
                                        .formatted(service.spec().name()),
                                "move it to a stack without deployers, or accept this with its label %s=true"
                                        .formatted(Label.TRUST_DEPLOYERS))))
                .toList();
    }
}
