package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.Problem;
import io.panal.api.reason.ServiceText;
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
                        new Finding(
                                Condition.Kind.SERVICES,
                                "privileged",
                                Condition.Severity.NOTE,
                                observation.toWallClock(service.meta().createdAt()),
                                ServiceText.PRIVILEGED_WITH_DEPLOYERS.with(
                                        service.spec().name()),
                                ServiceText.MOVE_OR_TRUST.with(Label.TRUST_DEPLOYERS))))
                .toList();
    }
}
