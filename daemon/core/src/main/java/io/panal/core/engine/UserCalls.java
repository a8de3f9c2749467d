package io.panal.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.api.model.Credential;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RequestText;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.ServiceRules;
import io.panal.api.setting.Grant;
import io.panal.api.text.StackPatterns;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/panal/users` routes, which list, create, update and remove the swarm's users.
public final class UserCalls {
    /// Matches the name of a network or secret in a user's rights.
    private static final String NAME_PATTERN = "[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}";
    /// Limits each list in a user's rights, such as the granted stacks or ports.
    private static final int LIST_ENTRIES_MAX = 1000;

    private UserCalls() {}

    /// The request body that creates or updates a user. A new user without a key can use only a browser.
    private record Body(Optional<User.Rights> rights, Optional<User.Key> key) {}

    /// Serializes a user with the rights, the effective feature grants and the key's metadata.
    public static ObjectNode toJson(User user) {
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("ID", user.id().value())
                .put("Name", user.name());
        var rights = (ObjectNode) Codec.JSON.tree(user.rights());
        rights.withObjectProperty("Grants")
                .set(
                        "Features",
                        Codec.JSON.tree(user.rights().features().stream()
                                .map(Grant::word)
                                .toList()));
        var key = (ObjectNode) Codec.JSON.tree(user.key());
        if (user.key().expiresAt().equals(User.Key.NEVER)) {
            key.remove("ExpiresAt");
        }
        user.identity().ifPresent(identity -> node.set("Identity", Codec.JSON.tree(identity)));
        return node.setAll((ObjectNode) Codec.JSON.tree(user.meta()))
                .set("Rights", rights)
                .set("Key", key);
    }

    /// Responds to `GET /panal/users` with the current users, sorted by name. `LoginKeys` counts a user's valid
    /// keys of `panal login`.
    static ApiResult list(RequestContext context) {
        View view = context.view();
        return new ApiResult.Timed(now -> new ApiResult.StreamedList(view.users().all().stream()
                .filter(user -> !user.isRemoved())
                .sorted(Comparator.comparing(User::name))
                .map(user -> toJson(user).put("LoginKeys", countLoginKeys(user, view, now)))));
    }

    private static int countLoginKeys(User user, View view, Instant now) {
        return view.signIns()
                .credentialsOf(user.id())
                .withoutExpired(now)
                .ofType(Credential.EnrolledKey.class)
                .size();
    }

    /// Returns the user with this name, or throws a 404 error.
    static User require(RequestContext context, String name) {
        return context.view().userNamed(name).orElseThrow(() -> ApiRefusal.notFound("user", name));
    }

    /// Validates a new user's name, rights and key, and returns the command for the leader.
    static ApiResult create(RequestContext context, String name) {
        requireAllMatch(List.of(name), "[a-z0-9][a-z0-9_.-]{0,63}", AccessText.INVALID_USER_NAME::format);
        return submitUser(parseUser(context, new Id<>(context.freshName().get()), Meta.UNSTAMPED, name), 0);
    }

    /// Returns the command that replaces a user's rights and key with the request's values.
    static ApiResult update(RequestContext context, String name) {
        User user = require(context, name);
        if (user.identity().isPresent()) {
            throw new ApiRefusal(409, RequestText.RIGHTS_COME_FROM_GROUPS.format(name));
        }
        return submitUser(
                parseUser(context, user.id(), user.meta(), name), Bodies.parseVersion(context.request(), "user"));
    }

    /// Returns the command that marks a user as removed.
    static ApiResult remove(RequestContext context, String name) {
        User user = require(context, name);
        return submitUser(user.markRemoved(), user.meta().version().index());
    }

    /// Asks the leader to store a user.
    ///
    /// @param version the expected version of the stored user; 0 for a new user
    private static ApiResult submitUser(User user, long version) {
        return new ApiResult.Submit(
                new Command.PutUser(user, version),
                done -> ApiResult.HttpResult.json(
                        200,
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("ID", done.id())
                                .set("Warnings", Codec.JSON.tree(done.warnings()))));
    }

    /// Builds a user from the request body, and validates the rights, quotas and key.
    private static User parseUser(RequestContext context, Id<User> id, Meta meta, String name) {
        Body body = Codec.JSON.readStrict(context.request().body().getBytes(UTF_8), Body.class);
        User.Rights rights = body.rights().orElseThrow(() -> new ApiRefusal(400, "a user needs Rights"));
        Optional<User> previous = context.view().users().find(id);
        User.Key key = validateKey(body.key().or(() -> previous.map(User::key)).orElse(User.Key.none(User.Key.NEVER)));
        validateRights(rights);
        // Without a list of features, a new user gets none, and an existing user keeps the stored ones.
        List<Grant> features = rights.grants().features().isPresent()
                ? rights.features()
                : previous.map(stored -> stored.rights().features()).orElse(List.of());
        return new User(id, meta, name, rights.withFeatures(features), key, false, previous.flatMap(User::identity));
    }

    /// Throws a 400 error unless the stacks, grants and quotas of a user or a group are valid.
    public static void validateRights(User.Rights rights) {
        User.Grants grants = rights.grants();
        Stream.of(rights.view(), rights.deploy(), grants.sources())
                .forEach(names ->
                        requireAllMatch(names, StackPatterns.SYNTAX, AccessText.INVALID_STACK_PATTERN::format));
        Stream.of(grants.networks(), grants.secrets(), grants.repositories())
                .forEach(names -> requireAllMatch(names, NAME_PATTERN, AccessText.INVALID_OBJECT_NAME::format));
        requireAllMatch(grants.names(), "(\\*\\.)?[a-z0-9][a-z0-9.-]{0,252}", AccessText.INVALID_HOST_PATTERN::format);
        requireAllMatch(grants.ports(), "[1-9][0-9]{0,3}|[1-6][0-9]{4}", AccessText.INVALID_GRANTED_PORT::format);
        if (rights.nanoCpus() < 0 || rights.memoryBytes() < 0) {
            throw new ApiRefusal(400, AccessText.NEGATIVE_QUOTA.format());
        }
        if (rights.memoryBytes() > 0 && rights.memoryBytes() < ServiceRules.MEMORY_BYTES_MIN) {
            throw new ApiRefusal(400, AccessText.QUOTA_TOO_SMALL.format(rights.memoryBytes()));
        }
        requireAllMatch(
                grants.features().orElse(List.of()),
                String.join("|", Grant.words()),
                word -> AccessText.INVALID_GRANT.format(word, String.join(", ", Grant.words())));
    }

    /// Validates a requested key. Only a user without a key needs no expiry time.
    private static User.Key validateKey(User.Key key) {
        if (key.fingerprint().isEmpty()) {
            return User.Key.none(Objects.requireNonNullElse(key.expiresAt(), User.Key.NEVER));
        }
        if (key.expiresAt() == null) {
            throw new ApiRefusal(400, "a user needs a Key that expires");
        }
        requireAllMatch(List.of(key.fingerprint()), "[0-9a-f]{64}", AccessText.INVALID_FINGERPRINT::format);
        return key;
    }

    /// Throws a 400 error if a list is too long, or any value does not match the regular expression.
    private static void requireAllMatch(List<String> values, String pattern, UnaryOperator<String> describeError) {
        if (values.size() > LIST_ENTRIES_MAX) {
            throw new ApiRefusal(400, AccessText.LISTS_TOO_LONG.format(LIST_ENTRIES_MAX));
        }
        for (String value : values) {
            if (value == null || !value.matches(pattern)) {
                throw new ApiRefusal(400, describeError.apply(String.valueOf(value)));
            }
        }
    }
}
