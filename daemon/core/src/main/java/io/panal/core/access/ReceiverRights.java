package io.panal.core.access;

import io.panal.api.codec.Feature;
import io.panal.api.model.AlertFormat;
import io.panal.api.model.Label;
import io.panal.api.model.Secret;
import io.panal.api.model.Settings;
import io.panal.api.reason.RightsText;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Authorizes a deployer's receiver of alerts, which is a secret of the deployer's stack.
///
/// The leader sends the requests, so the deployer must not choose where they go. A check of the address would not
/// do: the owner of a name can change its address, and a proxy resolves it again. So only the hosted chats pass,
/// whose names and certificates belong to their makers.
record ReceiverRights(Deployer deployer) {
    /// Limits the receivers of a stack, for each of which the leader has a thread.
    private static final int RECEIVERS_MAX = 3;

    /// The formats that no chat takes, and that send requests without a problem.
    private static final List<AlertFormat> FORMATS_OF_MONITORS = List.of(AlertFormat.PING, AlertFormat.ALERTMANAGER);

    /// Matches the URLs of the hosted chats. Only ntfy takes a login, which is its token.
    private static final Pattern HOSTED_CHAT = Pattern.compile("https://("
            + "hooks\\.slack(-gov)?\\.com"
            + "|((ptb|canary)\\.)?discord(app)?\\.com"
            + "|chat\\.googleapis\\.com"
            + "|api\\.telegram\\.org"
            + "|([\\w-]*:[\\w-]+@)?ntfy\\.sh"
            + "|prod[a-z0-9-]+\\.[a-z0-9]+\\.logic\\.azure\\.com"
            + "|[a-z0-9]+\\.[a-z0-9]+\\.environment\\.api\\.powerplatform\\.com"
            + ")(:443)?/[!-~]{1,2000}");

    /// Returns whether any of the labels is a setting of a receiver.
    static boolean hasReceiverLabel(Map<String, String> labels) {
        return labels.keySet().stream().anyMatch(key -> key.startsWith(Setting.PREFIX + "alert."));
    }

    /// Returns why the deployer may not store a secret with its labels of a receiver; empty if it has none.
    Optional<String> refusal(Secret secret) {
        Map<String, String> labels = secret.spec().labels();
        if (!hasReceiverLabel(labels)) {
            return Optional.empty();
        }
        if (!deployer.view().supports(Feature.DEPLOYER_RECEIVERS)) {
            return Optional.of(RightsText.RECEIVER_NEEDS_RELEASE.format(Feature.DEPLOYER_RECEIVERS.release()));
        }
        return findExcess(secret).map(deployer::adminOnlyMessage);
    }

    private Optional<String> findExcess(Secret secret) {
        View view = deployer.view();
        String stack = Stacks.of(secret, view);
        // A sender reads the URL in the same way.
        String url = new String(Base64.getMimeDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8).strip();
        String format = secret.spec().labels().getOrDefault(Label.ALERT_FORMAT.key(), "");
        if (!secret.isOfDeployer()) {
            return Optional.of(RightsText.SECRET_AS_RECEIVER.format());
        }
        if (!stack.equals(secret.spec().labels().get(Label.ALERT_STACKS.key()))) {
            return Optional.of(RightsText.RECEIVER_FOR_OTHER_STACKS.format(stack));
        }
        if (!HOSTED_CHAT.matcher(url).matches()) {
            return Optional.of(RightsText.RECEIVER_OF_OTHER_KIND.format());
        }
        if (Settings.of(secret.spec().labels(), LabelPlace.SECRET)
                .find(Label.ALERT_FORMAT)
                .filter(FORMATS_OF_MONITORS::contains)
                .isPresent()) {
            return Optional.of(RightsText.THE_FORMAT.format(format));
        }
        long others = view.alertSecrets().stream()
                .filter(other -> !other.id().equals(secret.id())
                        && Stacks.of(other, view).equals(stack))
                .count();
        return others < RECEIVERS_MAX
                ? Optional.empty()
                : Optional.of(RightsText.TOO_MANY_STACK_RECEIVERS.format(RECEIVERS_MAX));
    }
}
