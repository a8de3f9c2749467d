package io.panal.core.engine;

import io.panal.api.codec.Feature;
import io.panal.api.model.Config;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.FileTemplate;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.RouteRule;
import io.panal.api.model.Secret;
import io.panal.api.model.StackSetting;
import io.panal.api.reason.LabelText;
import io.panal.api.reason.RequestText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.request.ApiRefusal;
import io.panal.core.access.Stacks;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.engine.ApiResult.Submit;
import io.panal.core.manager.control.Command;
import io.panal.core.store.PrunedFile;
import io.panal.core.store.View;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Handles the `/secrets` and `/configs` routes. Secrets differ from configs only in that users cannot read the
/// content.
final class SecretCalls {
    /// The filter keys that `GET /secrets` and `GET /configs` accept.
    private static final List<String> FILTERS = List.of("pruned", "id", "label", "name", "names");
    /// Matches a valid name of a secret or config.
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9-_.]{0,62}[a-zA-Z0-9])?");
    /// The exclusive upper bound for a secret's decoded size.
    private static final int SECRET_BYTES_LIMIT = 512_000;
    /// The exclusive upper bound for a config's decoded size.
    private static final int CONFIG_BYTES_LIMIT = 1_024_000;

    private SecretCalls() {}

    /// Responds to `GET /secrets`. The `pruned` filter selects the secrets retained in stacks' histories instead.
    static ApiResult listSecrets(RequestContext context) {
        Filters filters = Filters.of(context.query(), FILTERS);
        Stream<Secret> listed = filters.flag("pruned").orElse(false)
                ? PrunedFile.all(Secret.class, context.view())
                : context.view().secrets().all().stream();
        return new ApiResult.StreamedList(listed.filter(secret -> context.isVisible(secret)
                        && matchesFilters(
                                secret.id(), secret.spec().name(), secret.spec().labels(), filters))
                .map(secret -> ApiJson.secret(secret, context.view())));
    }

    /// Responds to `GET /configs`. The `pruned` filter selects the configs retained in stacks' histories instead.
    static ApiResult listConfigs(RequestContext context) {
        Filters filters = Filters.of(context.query(), FILTERS);
        Stream<Config> listed = filters.flag("pruned").orElse(false)
                ? PrunedFile.all(Config.class, context.view())
                : context.view().configs().all().stream();
        return new ApiResult.StreamedList(listed.filter(config -> context.isVisible(config)
                        && matchesFilters(
                                config.id(), config.spec().name(), config.spec().labels(), filters))
                .map(ApiJson::config));
    }

    /// Returns whether a secret or config passes the ID, name and label filters of a list request.
    private static boolean matchesFilters(Id<?> id, String name, Map<String, String> labels, Filters filters) {
        return filters.matchesPrefix("id", id.value())
                && filters.matchesPrefix("name", name)
                && filters.matchesExactly("names", name)
                && filters.matchesLabels("label", labels);
    }

    /// Validates `POST /secrets/create`, and returns the command for the leader.
    static ApiResult createSecret(RequestContext context) {
        Secret.SecretSpec spec = copySource(
                Bodies.bind(Bodies.parseObject(context.request(), Secret.SecretSpec.class), Secret.SecretSpec.class),
                context);
        checkName(spec.name());
        int length = decodedLength(spec.data());
        if (spec.driver().isPresent() && length > 0) {
            throw ApiRefusal.invalid("secret data must be empty when a driver is specified");
        }
        if (spec.driver().isPresent()) {
            throw new ApiRefusal(501, ServiceCheckText.SECRET_DRIVERS_UNSUPPORTED.format());
        }
        if (length == 0 || length >= SECRET_BYTES_LIMIT) {
            throw ApiRefusal.invalid(RequestText.SECRET_DATA_SIZE.format(SECRET_BYTES_LIMIT));
        }
        checkTemplate(spec.templating(), spec.data());
        var id = new Id<Secret>(context.freshName().get());
        return new Submit(
                new Command.CreateSecret(id, spec),
                done -> HttpResult.json(201, ApiJson.singleFieldObject("ID", done.id())));
    }

    /// Validates `POST /configs/create`, and returns the command for the leader.
    static ApiResult createConfig(RequestContext context) {
        Config.ConfigSpec spec =
                Bodies.bind(Bodies.parseObject(context.request(), Config.ConfigSpec.class), Config.ConfigSpec.class);
        checkName(spec.name());
        int length = decodedLength(spec.data());
        if (length == 0 || length >= CONFIG_BYTES_LIMIT) {
            throw ApiRefusal.invalid(RequestText.CONFIG_DATA_SIZE.format(CONFIG_BYTES_LIMIT));
        }
        checkTemplate(spec.templating(), spec.data());
        StackSetting.of(spec.labels()).ifPresent(setting -> checkSetting(setting, spec.data(), context.view()));
        var id = new Id<Config>(context.freshName().get());
        return new Submit(
                new Command.CreateConfig(id, spec),
                done -> HttpResult.json(201, ApiJson.singleFieldObject("ID", done.id())));
    }

    /// Rejects a stack's setting that the leader or a node could not follow.
    private static void checkSetting(StackSetting setting, String data, View view) {
        if (!view.supports(Feature.STACK_SETTINGS)) {
            throw new ApiRefusal(501, RequestText.NEEDS_RELEASE_EVERYWHERE.format(Feature.STACK_SETTINGS.release()));
        }
        String text = StackSetting.decode(data);
        if (setting == StackSetting.EXPIRY && StackSetting.parseExpiry(text).isEmpty()) {
            throw new ApiRefusal(400, ServiceCheckText.INVALID_EXPIRY.format());
        }
        if (setting == StackSetting.MAINTENANCE
                && (text.isBlank() || text.length() > RouteRule.Maintenance.MESSAGE_LENGTH_MAX)) {
            throw new ApiRefusal(400, LabelText.MESSAGE_LENGTH.format(RouteRule.Maintenance.MESSAGE_LENGTH_MAX));
        }
    }

    /// Returns a new secret's spec with the data of the secret in the parameter `source`, if there is one.
    private static Secret.SecretSpec copySource(Secret.SecretSpec spec, RequestContext context) {
        String name = context.query().text("source");
        if (name.isEmpty()) {
            return spec;
        }
        Secret source = context.view()
                .secretNamed(name)
                .filter(secret -> context.visibility().stream()
                        .allMatch(user -> user.rights().canCopyFrom(Stacks.of(secret, context.view()))))
                .filter(secret -> secret.spec().labels().containsKey(Label.STORED.key()))
                .orElseThrow(() -> ApiRefusal.notFound("secret", name));
        return new Secret.SecretSpec(
                spec.name(), spec.labels(), source.spec().data(), spec.driver(), spec.templating());
    }

    /// Handles `POST /secrets/{id}/update`, which may change only labels.
    static ApiResult updateSecret(RequestContext context, String name) {
        Secret.SecretSpec spec =
                Bodies.bind(Bodies.parseObject(context.request(), Secret.SecretSpec.class), Secret.SecretSpec.class);
        long version = Bodies.parseVersion(context.request(), "secret");
        Secret secret = Lookup.secret(context.view(), name);
        requireOnlyLabelChanges(secret.spec().name(), secret.spec().data(), spec.name(), spec.data());
        return new Submit(new Command.UpdateSecret(secret.id(), version, spec.labels()), _ -> HttpResult.empty(200));
    }

    /// Handles `POST /configs/{id}/update`, which may change only labels.
    static ApiResult updateConfig(RequestContext context, String name) {
        Config.ConfigSpec spec =
                Bodies.bind(Bodies.parseObject(context.request(), Config.ConfigSpec.class), Config.ConfigSpec.class);
        long version = Bodies.parseVersion(context.request(), "config");
        Config config = Lookup.config(context.view(), name);
        requireOnlyLabelChanges(config.spec().name(), config.spec().data(), spec.name(), spec.data());
        return new Submit(new Command.UpdateConfig(config.id(), version, spec.labels()), _ -> HttpResult.empty(200));
    }

    /// Rejects an update that changes the name or content. Missing content counts as unchanged, because the API
    /// never returns a secret's content.
    private static void requireOnlyLabelChanges(String name, String data, String newName, String newData) {
        if (!name.equals(newName) || (!newData.isEmpty() && !data.equals(newData))) {
            throw ApiRefusal.invalid("only updates to Labels are allowed");
        }
    }

    /// Rejects an empty or malformed name of a secret or config.
    private static void checkName(String name) {
        if (name.isEmpty()) {
            throw ApiRefusal.invalid("name must be provided");
        }
        if (!NAME.matcher(name).matches()) {
            throw ApiRefusal.invalid(RequestText.INVALID_FILE_OBJECT_NAME.format());
        }
    }

    /// Rejects an unknown template driver or placeholder at creation. Otherwise users would notice the wrong
    /// content much later.
    private static void checkTemplate(Optional<ContainerSpec.Mount.LogDriverLike> templating, String data) {
        String driver = templating.map(ContainerSpec.Mount.LogDriverLike::name).orElse("");
        if (driver.isEmpty()) {
            return;
        }
        if (!driver.equals(FileTemplate.DRIVER)) {
            throw ApiRefusal.invalid(ServiceCheckText.UNKNOWN_TEMPLATE_DRIVER.format(driver, FileTemplate.DRIVER));
        }
        FileTemplate.findUnsupportedPlaceholder(data).ifPresent(placeholder -> {
            throw ApiRefusal.invalid(ServiceCheckText.UNKNOWN_PLACEHOLDER.format(placeholder));
        });
    }

    /// Returns the decoded size of Base64 data in bytes; throws a 400 error for invalid Base64.
    private static int decodedLength(String data) {
        try {
            return Base64.getDecoder().decode(data).length;
        } catch (IllegalArgumentException notBase64) {
            throw new ApiRefusal(400, "illegal base64 data: " + notBase64.getMessage());
        }
    }
}
