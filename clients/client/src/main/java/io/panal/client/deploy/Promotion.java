package io.panal.client.deploy;

import io.panal.api.model.ReleaseSource;
import io.panal.api.model.StackRecord;
import io.panal.api.reason.EnvironmentText;
import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.client.deploy.ImagePinning.ChosenImage;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ReleaseView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Chooses the images that a stack takes from a release of another environment, for `panal stack promote` and for
/// the dashboard.
///
/// @param source the stack that has tested the images
public record Promotion(ClientSession session, String source, ReleaseView tested) {
    /// A service of the stack that gets the images.
    ///
    /// @param written the image that the service's file names
    /// @param hasData whether the service has a volume
    public record Receiver(String name, String written, boolean isBuilt, boolean hasData) {}

    /// Fetches the release to promote.
    ///
    /// @param number the release's number; empty for the newest one, which must have succeeded
    public static Promotion of(ClientSession session, String source, String number) throws CommandFailure, IOException {
        List<ReleaseView> releases = session.engine().releases(source).releases();
        ReleaseView chosen = releases.stream()
                .filter(release -> number.isEmpty() || number.equals(Long.toString(release.releaseNumber())))
                .findFirst()
                .orElseThrow(() -> CommandFailure.because(EnvironmentText.STACK_LACKS_RELEASE.format(source, number)));
        if (number.isEmpty() && !chosen.verdict().equals(StackRecord.Verdict.SUCCEEDED.word())) {
            // An older release instead would ship other code than the user has just deployed.
            throw CommandFailure.because(
                    EnvironmentText.PROMOTED_RELEASE_UNPROVEN.format(source, chosen.releaseNumber(), chosen.verdict()));
        }
        return new Promotion(session, source, chosen);
    }

    /// Returns what the new release records: the tested commit, its origin, and the user's message, if any.
    public ReleaseSource describe(String message) {
        String origin = "promoted from %s %d".formatted(source, tested.releaseNumber());
        ReleaseView.Source commit = tested.source();
        return new ReleaseSource(
                commit.commit(),
                commit.subject(),
                commit.isDirty(),
                message.isEmpty() ? origin : origin + ": " + message);
    }

    /// Returns the tested image of each service that builds its image or takes it from the same repository. A
    /// service with a volume keeps another tag, because a database's version belongs to its data. Prints a warning
    /// for each service that keeps its image.
    public Map<String, ChosenImage> chooseImages(String target, List<Receiver> receivers)
            throws CommandFailure, IOException {
        Map<String, ServiceSpecView> running = StackPatch.listServices(session.engine(), source).stream()
                .collect(Collectors.toMap(ServiceView::name, ServiceView::spec));
        Map<String, ChosenImage> images = new TreeMap<>();
        for (Receiver receiver : receivers) {
            String twin = PreviewStack.rename(receiver.name(), target, source);
            String image = tested.images().get(twin);
            if (image == null && receiver.isBuilt()) {
                throw CommandFailure.because(
                        EnvironmentText.PROMOTED_RELEASE_LACKS_SERVICE.format(tested.releaseNumber(), source, twin));
            }
            if (image != null && (receiver.isBuilt() || isSameProgram(receiver, image))) {
                ChosenImage current =
                        ChosenImage.of(running.getOrDefault(twin, ServiceSpecView.none()), receiver.isBuilt());
                images.put(
                        receiver.name(),
                        current.reference().equals(image)
                                ? current
                                : new ChosenImage(image, List.of(), receiver.isBuilt() ? source : ""));
            } else if (image != null) {
                session.err()
                        .println(EnvironmentText.PROMOTION_KEEPS_IMAGE.format(
                                receiver.name(), receiver.written(), twin, ImageNames.withoutDigest(image)));
            }
        }
        return images;
    }

    /// Returns the change that gives running services the tested images, for a client without their files.
    public Consumer<ServiceSpecView> patch(String target, List<ServiceView> services)
            throws CommandFailure, IOException {
        Map<String, ChosenImage> images = chooseImages(
                target,
                services.stream()
                        .map(service -> toReceiver(service.spec(), target))
                        .toList());
        return spec -> {
            ChosenImage image = images.get(spec.name());
            if (image != null && !image.reference().equals(spec.image())) {
                spec.containerSpec().labelsObject().map().remove(StackImageNames.PROMOTED_LABEL);
                image.applyTo(spec);
            }
        };
    }

    private static Receiver toReceiver(ServiceSpecView spec, String stack) {
        boolean isBuilt = isBuilt(spec, stack)
                || spec.image().startsWith(StackImageNames.DOMAIN + "/")
                || spec.containerSpec().labels().containsKey(StackImageNames.PROMOTED_LABEL);
        return new Receiver(
                spec.name(),
                spec.labels().getOrDefault(StackPlan.IMAGE_LABEL, ImageNames.withoutDigest(spec.image())),
                isBuilt,
                spec.mounts().stream().anyMatch(mount -> mount.type().equals("volume") && mount.hasSource()));
    }

    /// Returns whether a running service's file has `build` and no `image`.
    static boolean isBuilt(ServiceSpecView spec, String stack) {
        return StackImageNames.ofCompose(stack, spec.nameInStack())
                .equals(spec.labels().get(StackPlan.IMAGE_LABEL));
    }

    private static boolean isSameProgram(Receiver receiver, String testedImage) {
        String one = ImageNames.full(ImageNames.withoutDigest(receiver.written()));
        String other = ImageNames.full(ImageNames.withoutDigest(testedImage));
        return !ImageNames.hasDigest(receiver.written())
                && (receiver.hasData()
                        ? one.equals(other)
                        : ImageNames.repository(one).equals(ImageNames.repository(other)));
    }
}
