package io.panal.node.host;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds a stored image by name, digest, ID or ID prefix, and formats image names.
public final class ImageNames {
    private final ImageStore store;

    /// Creates a lookup over the images of a store.
    public ImageNames(ImageStore store) {
        this.store = store;
    }

    /// Returns the image with this name, digest, ID or ID prefix.
    ///
    /// @throws ContainersException with Docker's message for `create`, if there is no such image
    public StoredImage require(String text) throws ContainersException {
        return find(text).orElseThrow(() -> ContainersException.missing("No such image: " + familiar(text)));
    }

    /// Returns Docker's familiar form of a name with the default tag added: `busybox:latest` for `busybox`. An
    /// invalid name is returned unchanged.
    public static String familiar(String text) {
        try {
            return Reference.parse(text).withDefaultTag().familiar();
        } catch (InvalidReferenceException noName) {
            return text;
        }
    }

    /// Returns an image name in the short form that users write, without `docker.io/library/`. An invalid name is
    /// returned unchanged.
    public static String shortName(String image) {
        try {
            Reference reference = Reference.parse(image);
            return reference.familiar();
        } catch (InvalidReferenceException digest) {
            return image;
        }
    }

    /// Finds an image by name, digest, ID or ID prefix; empty if no image matches, or if the prefix is ambiguous.
    public Optional<StoredImage> find(String text) throws ContainersException {
        Optional<StoredImage> named = findByName(text);
        if (named.isPresent()) {
            return named;
        }
        if (text.contains("@")) {
            return findByDigest(text);
        }
        String digits = text.startsWith("sha256:") ? text.substring("sha256:".length()) : text;
        if (!digits.matches("[0-9a-f]{2,64}")) {
            return Optional.empty();
        }
        List<StoredImage> prefixMatches = store.list().stream()
                .filter(image -> image.configuration().id().startsWith("sha256:" + digits)
                        || image.digest().startsWith("sha256:" + digits))
                .toList();
        return prefixMatches.stream()
                                .map(image -> image.configuration().id())
                                .distinct()
                                .count()
                        == 1
                ? Optional.of(prefixMatches.getFirst())
                : Optional.empty();
    }

    /// Finds the image for `name@digest` through the digest. An image that was loaded or built is not stored under
    /// such a name, and may have no name at all.
    private Optional<StoredImage> findByDigest(String text) throws ContainersException {
        Reference requested;
        try {
            requested = Reference.parse(text);
        } catch (InvalidReferenceException noName) {
            return Optional.empty();
        }
        Optional<String> name = requested.digest().flatMap(digest -> store.nameOf(digest.toString()));
        return name.isEmpty()
                ? Optional.empty()
                : store.find(name.get()).filter(image -> image.mayBelongTo(requested.name()));
    }

    private Optional<StoredImage> findByName(String text) throws ContainersException {
        Optional<String> name = storedName(text);
        return name.isEmpty() ? Optional.empty() : store.find(name.get());
    }

    /// Expands an image reference to the fully qualified name in the store; empty if invalid.
    static Optional<String> storedName(String text) {
        try {
            return Optional.of(Reference.parse(text).storeName());
        } catch (InvalidReferenceException noName) {
            return Optional.empty();
        }
    }

    /// Returns whether the name refers to a stored image that is corrupt.
    public boolean isDamaged(String text) throws ContainersException {
        Optional<String> name = storedName(text);
        return name.isPresent() && store.isDamaged(name.get());
    }

    /// Finds a corrupt image by name, or by a digest prefix of at least 12 digits.
    ///
    /// @return the image's digest and all names
    public Optional<Map.Entry<String, List<String>>> findDamaged(String text) throws ContainersException {
        Optional<String> name = storedName(text).filter(store::has);
        String digits = text.replaceFirst("^sha256:", "");
        return store.listDamaged().entrySet().stream()
                .filter(image -> name.map(image.getValue()::contains)
                        .orElseGet(() -> digits.length() >= 12 && image.getKey().startsWith("sha256:" + digits)))
                .findFirst();
    }

    /// Returns a reference for each local tag of a repository, sorted by tag.
    public List<Reference> tagsOf(Reference repository) throws ContainersException {
        String beginning = repository.name() + ":";
        return store.list().stream()
                .flatMap(image -> image.names().stream())
                .filter(name -> name.startsWith(beginning) && !ImageStore.isInternal(name))
                .map(name -> name.substring(beginning.length()))
                .filter(Reference::isTag)
                .sorted()
                .map(repository::withTag)
                .toList();
    }

    /// Returns whether a string is the name of a stored image, as opposed to an ID.
    public boolean isName(String text) throws ContainersException {
        return findByName(text).isPresent();
    }
}
