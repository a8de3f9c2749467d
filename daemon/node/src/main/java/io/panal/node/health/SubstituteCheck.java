package io.panal.node.health;

import io.panal.api.model.Condition;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.api.text.ImageNames;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reports the images that an earlier release has made from Debian's packages on a server, and has stored under an
/// official name.
final class SubstituteCheck implements HostChecks.Check {
    private final ImageStore store;
    /// The digests of the substitutes; empty before the first run. A server makes no new ones.
    private Optional<List<String>> digests = Optional.empty();

    SubstituteCheck(ImageStore store) {
        this.store = store;
    }

    @Override
    public List<Condition> run() throws IOException {
        if (digests.isEmpty()) {
            digests = Optional.of(store.list().stream()
                    .filter(StoredImage::isSubstitute)
                    .map(StoredImage::digest)
                    .toList());
        }
        List<Condition> found = new ArrayList<>();
        for (String digest : digests.orElseThrow()) {
            if (store.isSubstitute(digest)) {
                found.add(describe(store.describe(digest)));
            }
        }
        return found;
    }

    private static Condition describe(StoredImage image) {
        String official = image.configuration().labels().getOrDefault("org.opencontainers.image.title", "");
        String name = image.names().stream()
                .map(ImageNames::familiar)
                .filter(candidate -> candidate.startsWith(official + ":"))
                .findFirst()
                .orElse(official);
        String shortId = image.configuration().id().replace("sha256:", "").substring(0, 12);
        return Condition.warning(
                        Condition.Kind.RUNTIME,
                        RuntimeText.SUBSTITUTE_IMAGE.format(name),
                        Remedy.REPLACE_SUBSTITUTE.text(name, shortId))
                .withSubject("substitute " + shortId);
    }
}
