package io.panal.node.engine.build;

import io.panal.api.Hashes;
import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.sharing.NeededImages;
import io.panal.core.store.View;
import io.panal.kernel.time.Stopwatch;
import io.panal.node.images.ImageUsers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Removes the images that were built for a stack once no kept release needs them, with the cached steps that the
/// stack's last builds have not used. Thread-safe.
final class SupersededBuilds {
    /// The number of each service's last builds whose steps stay in the cache.
    private static final int CACHED_BUILDS = 3;
    /// Matches the part of an internal name that says for which stack an image or a step was built.
    private static final Pattern OWNER = Pattern.compile("(?:admin|deployer|built)=([^=]+)=");

    private final Containers containers;
    private final ImageStore store;
    /// The steps of the last builds, by stack and service. Empty after the daemon's start.
    private final Map<String, Map<String, Deque<Set<String>>>> recentSteps = new HashMap<>();
    /// The stack of each step that has left the last builds, by digest. Steps of a custom tag name no stack.
    private final Map<String, String> formerSteps = new HashMap<>();
    /// The time since the last build of each stack that has had no service since.
    private final Map<String, Stopwatch> firstDeployments = new HashMap<>();
    /// The images that the previous sweep has found unneeded. A deployment has until the next one to name them.
    private Set<String> candidates = Set.of();

    private int runningBuilds;

    SupersededBuilds(Containers containers) {
        this.containers = containers;
        this.store = containers.images();
    }

    /// Holds sweeps back until [#onBuildEnded].
    synchronized void onBuildStarted() {
        runningBuilds++;
    }

    /// Records the steps that a build has created or reused, also if it has failed.
    ///
    /// @param isDeployed whether the stack has a service
    synchronized void onBuildEnded(String stack, String service, Set<String> steps, boolean isDeployed) {
        runningBuilds--;
        candidates = new HashSet<>(candidates);
        candidates.removeAll(steps);
        if (StackImageNames.isValid(stack) && StackImageNames.isValid(service)) {
            Deque<Set<String>> builds = recentSteps
                    .computeIfAbsent(stack, _ -> new HashMap<>())
                    .computeIfAbsent(service, _ -> new ArrayDeque<>());
            if (isDeployed) {
                firstDeployments.remove(stack);
            } else {
                firstDeployments.put(stack, Stopwatch.start());
            }
            builds.remove(steps);
            builds.addFirst(Set.copyOf(steps));
            if (builds.size() > CACHED_BUILDS) {
                builds.removeLast().forEach(step -> formerSteps.put(step, stack));
            }
        }
    }

    /// Gives an administrator's image a name that says its stack, also after its tag has moved on.
    void recordResult(String stack, StoredImage image) throws IOException {
        if (StackImageNames.isValid(stack)) {
            store.tag(
                    image.stableName(),
                    "%sbuilt=%s=%s".formatted(ImageStore.UNNAMED, stack, Hashes.hex(image.digest())));
        }
    }

    /// Removes what this sweep and the previous one have both found unneeded.
    synchronized void sweep(View view) throws IOException {
        if (runningBuilds > 0) {
            return;
        }
        firstDeployments.keySet().removeIf(stack -> !view.servicesOfStack(stack).isEmpty());
        recentSteps.keySet().removeIf(stack -> view.servicesOfStack(stack).isEmpty() && !isBuiltRecently(stack));
        Set<String> unneeded = new HashSet<>();
        Optional<Set<String>> needed = Optional.empty();
        ImageUsers users = ImageUsers.of(containers);
        for (StoredImage image : store.list()) {
            Optional<String> stack = findStack(image).filter(owner -> isSuperseded(image, owner, view));
            if (stack.isEmpty()) {
                continue;
            }
            needed = needed.or(() -> Optional.of(NeededImages.ofAllReleases(view)));
            if (needed.get().contains(image.digest())
                    || !users.containersUsing(image).isEmpty()) {
                continue;
            }
            unneeded.add(image.digest());
            if (candidates.contains(image.digest())) {
                for (String name : image.names()) {
                    store.remove(name);
                }
                formerSteps.remove(image.digest());
            }
        }
        candidates = unneeded;
    }

    private Optional<String> findStack(StoredImage image) {
        return image.names().stream()
                .filter(ImageStore::isInternal)
                .map(OWNER::matcher)
                .filter(Matcher::find)
                .map(owner -> owner.group(1))
                .findFirst()
                .or(() -> Optional.ofNullable(formerSteps.get(image.digest())));
    }

    /// Returns whether only a release or a container can still need an image.
    private boolean isSuperseded(StoredImage image, String stack, View view) {
        boolean isRemoved = view.servicesOfStack(stack).isEmpty() && !isBuiltRecently(stack);
        boolean hasTag = image.names().stream()
                .filter(name -> !ImageStore.isInternal(name) && !name.contains("@"))
                .anyMatch(name -> !isRemoved || !isGeneratedTag(name, stack));
        if (hasTag || isRemoved) {
            return !hasTag;
        }
        boolean isStep = image.names().stream().allMatch(name -> name.startsWith(ImageStore.BUILD_STEP));
        // Until the stack's first build, nothing says which steps it will reuse.
        Map<String, Deque<Set<String>>> builds = recentSteps.get(stack);
        return builds == null
                ? !isStep
                : builds.values().stream().flatMap(Deque::stream).noneMatch(steps -> steps.contains(image.digest()));
    }

    /// Returns whether Panal has chosen a tag, and not the stack's file or a user.
    private static boolean isGeneratedTag(String name, String stack) {
        return name.startsWith(StackImageNames.prefix(stack))
                || (name.endsWith(":latest")
                        && name.startsWith(ImageNames.full(StackImageNames.ofCompose(stack, "x"))
                                .replaceFirst("x$", "")));
    }

    /// Returns whether a first deployment, which may fail several times, can still follow the stack's builds.
    private boolean isBuiltRecently(String stack) {
        Stopwatch sinceBuild = firstDeployments.get(stack);
        return sinceBuild != null && !sinceBuild.hasReached(StackBuildStore.DEPLOYMENT_TIMEOUT);
    }
}
