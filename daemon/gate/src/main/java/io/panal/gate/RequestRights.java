package io.panal.gate;

import io.panal.api.model.Stored;
import io.panal.api.model.User;
import io.panal.api.reason.RightsText;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Operation;
import io.panal.api.request.Query;
import io.panal.api.setting.Access;
import io.panal.api.text.StackImageNames;
import io.panal.core.access.Deployer;
import io.panal.core.access.GrantChecks;
import io.panal.core.access.Stacks;
import io.panal.core.access.Visibility;
import io.panal.core.engine.ChangedFields;
import io.panal.core.engine.Filters;
import io.panal.core.engine.Lookup;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Decides whether a user's rights cover a request, and the object that it names.
final class RequestRights {

    private RequestRights() {}

    /// Returns the minimum role for the request's endpoint; an unlisted endpoint needs an administrator.
    static Access.Right requiredRight(Caller caller) {
        return caller.operation().map(Operation::right).orElse(Access.Right.ADMIN);
    }

    /// Looks up the object that the request's path names, and records the object's name and stack for the audit
    /// line.
    static Optional<Stored<?>> resolveObject(Caller caller, View view) {
        String stack = caller.call.query().text("stack");
        if (isBuild(caller) && !stack.isEmpty()) {
            caller.recordChange(
                    new ChangedFields(stack + "_" + caller.call.query().text("service"), stack, List.of()));
            return Optional.empty();
        }
        if (caller.objectName().isEmpty()) {
            return Optional.empty();
        }
        Optional<Stored<?>> found =
                caller.operation().flatMap(operation -> Lookup.find(operation.subject(), caller.objectName(), view));
        found.ifPresent(object -> caller.recordChange(
                new ChangedFields(Stacks.nameOf(object, view), Stacks.of(object, view), List.of())));
        return found;
    }

    /// Rejects a non-admin user's filters if the regular expressions could cause catastrophic backtracking.
    static void requireSimplePatterns(Call call) throws HttpRefusal {
        if (!Filters.of(call.query()).hasOnlySimplePatterns()) {
            throw new HttpRefusal(
                    400,
                    "a user's filters for names and ids may have no `(` or `{`, and two of `*`, `+` and `?` in all: give several filters, or filter the output");
        }
    }

    /// Returns the request's `label` filters, and rejects a malformed `filters` parameter.
    static List<String> labelFilters(Call call) throws HttpRefusal {
        try {
            return List.copyOf(Filters.of(call.query()).all("label"));
        } catch (ApiRefusal wrong) {
            throw new HttpRefusal(wrong.status(), wrong.message());
        }
    }

    /// Rejects the request with 403 if the user lacks the right for the operation, or with 404 if the user may not
    /// see the target.
    static void requireRight(Caller caller, String nameOrId, Optional<Stored<?>> object) throws HttpRefusal {
        User user = caller.user().orElseThrow();
        Visibility visibility = caller.visibility().orElseThrow();
        Access.Right right = requiredRight(caller);
        if (right == Access.Right.ADMIN || right == Access.Right.HIDDEN) {
            throw new HttpRefusal(
                    right == Access.Right.ADMIN ? 403 : 404,
                    RightsText.ACTION_NEEDS_ADMINISTRATOR.format(user.name(), caller.action())
                            + (caller.call.path().startsWith("/volumes")
                                    ? ". " + RightsText.USE_VOLUME_COMMAND.format()
                                    : ""));
        }
        Operation.Subject subject = caller.operation().orElseThrow().subject();
        // A removed task is not in the cluster state, so the endpoint authorizes by the stack of the task's
        // retained log.
        boolean mayBeKept = subject == Operation.Subject.TASK && object.isEmpty() && nameOrId.matches("[a-z0-9]{25}");
        if (subject != Operation.Subject.NONE
                && !mayBeKept
                && !nameOrId.isEmpty()
                && object.filter(visibility::isVisible).isEmpty()) {
            caller.isDenied = object.isPresent();
            throw new HttpRefusal(
                    404,
                    subject == Operation.Subject.CONTAINER
                            ? "No such container: " + nameOrId
                            : "%s %s not found".formatted(subject.name().toLowerCase(Locale.ROOT), nameOrId));
        }
        var deployer = new Deployer(user, visibility.view());
        Optional<String> reason =
                right != Access.Right.DEPLOY ? Optional.empty() : object.flatMap(deployer::refusalToUse);
        if (reason.isPresent()) {
            throw new HttpRefusal(403, reason.get());
        }
        if (right == Access.Right.DEPLOY && user.rights().deploy().isEmpty()) {
            throw new HttpRefusal(403, RightsText.MAY_ONLY_VIEW.format(user.name()));
        }
        String stack = isBuild(caller)
                ? caller.call.query().text("stack")
                : object.map(found -> Stacks.of(found, visibility.view())).orElse("");
        Optional<String> missingGrant =
                new GrantChecks(deployer, stack).refusal(caller.operation().orElseThrow());
        if (missingGrant.isPresent()) {
            throw new HttpRefusal(403, missingGrant.get());
        }
        if (isBuild(caller)) {
            requireBuildStack(deployer, caller.call.query());
        }
    }

    /// Returns whether the request is a part of a build, and so names its stack in the query.
    private static boolean isBuild(Caller caller) {
        return caller.operation().map(Operation::access).equals(Optional.of(Access.BUILD));
    }

    /// Rejects a build request unless the query names exactly one service, in a stack that the user may deploy.
    private static void requireBuildStack(Deployer deployer, Query query) throws HttpRefusal {
        if (query.all("stack").size() != 1
                || query.all("service").size() != 1
                || query.text("stack").isEmpty()) {
            throw new HttpRefusal(
                    403,
                    "user %s may build only for a stack: write `build` in the compose file, and run `panal stack deploy`"
                            .formatted(deployer.user().name()));
        }
        Optional<String> reason = deployer.refusalOfStack(query.text("stack"));
        if (reason.isPresent()) {
            throw new HttpRefusal(403, reason.get());
        }
        if (!StackImageNames.isValid(query.text("service"))) {
            throw new HttpRefusal(400, "invalid service name: use at most 64 letters, digits, `_`, `.` and `-`");
        }
    }
}
