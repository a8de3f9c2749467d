package io.panal.core.access;

import io.panal.api.model.Config;
import io.panal.api.model.Deployment;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Settings;
import io.panal.api.model.Stored;
import io.panal.api.model.User;
import io.panal.api.request.Operation;
import io.panal.api.setting.Setting;
import io.panal.core.decision.DecisionEntry;
import io.panal.core.decision.DecisionSummary;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Filters and redacts API responses and events for a user who is not an administrator.
///
/// @param rights the user's rights, or a subset
public record Visibility(User user, User.Rights rights, View view) {

    /// The labels whose values are not redacted for read-only users.
    static final List<String> VISIBLE_LABELS = Stream.concat(
                    Stream.of(Deployment.STACK),
                    Settings.ALL.stream().filter(Setting::isVisible).map(Setting::key))
            .toList();

    /// Returns the visibility rules for a list request, such that label filters cannot be used to guess redacted
    /// label values. If a filter tests such a value, the stacks that the user may only read are hidden from the
    /// result.
    ///
    /// @param labels the request's label filters, as `NAME` or `NAME=VALUE`
    public Visibility withFilters(List<String> labels) {
        boolean isGuess = labels.stream()
                .anyMatch(label -> label.contains("=") && !VISIBLE_LABELS.contains(label.split("=", 2)[0]));
        return isGuess
                ? new Visibility(
                        user, new User.Rights(false, List.of(), rights.deploy(), rights.grants(), rights.tasks()), view)
                : this;
    }

    /// Returns whether the user may see that an object exists.
    public boolean isVisible(Stored<?> object) {
        String stack = Stacks.of(object, view);
        return switch (object) {
            case Node _ -> true;
            case Secret secret ->
                rights.canCopyFrom(stack)
                        || rights.grants().secrets().contains(secret.spec().name())
                        || rights.grants().repositories().contains(secret.spec().name());
            case Config _ -> rights.canCopyFrom(stack);
            case Network network ->
                rights.canView(stack)
                        || network.isPredefined()
                        || network.spec().ingress()
                        || rights.grants().networks().contains(network.spec().name());
            case Stored<?> _ -> rights.canView(stack);
        };
    }

    /// Returns whether the user may receive an event about an object of this type.
    ///
    /// @param stack the stack of the event's object
    public boolean isEventVisible(String type, String stack) {
        return switch (type) {
            case "node" -> true;
            case "service", "task", "network" -> rights.canView(stack);
            default -> rights.canDeploy(stack);
        };
    }

    /// Redacts an entry of the leader's decision log for this user; empty if hidden. All users see decisions about
    /// nodes and addresses. Task errors require the right to deploy to the stack.
    public Optional<DecisionEntry> restrict(DecisionEntry entry) {
        String stack = entry.summary().subject().stack();
        if (rights.canDeploy(stack)) {
            return Optional.of(entry);
        }
        boolean isVisible = entry.summary().category() == DecisionSummary.Category.NODE || rights.canView(stack);
        return isVisible ? Optional.of(entry.withoutError()) : Optional.empty();
    }

    /// Returns whether an object of this kind and ID exists, and the user may see the object.
    boolean isVisible(String kind, String id) {
        return !id.isEmpty() && view.find(kind, id).filter(this::isVisible).isPresent();
    }

    /// Removes hidden elements and fields from a successful response, or from a list element, in place.
    ///
    /// @return whether the user may receive the result
    public boolean filterResponse(Operation operation, JsonNode response) {
        return new ResponseFilter(this).apply(operation, response);
    }
}
