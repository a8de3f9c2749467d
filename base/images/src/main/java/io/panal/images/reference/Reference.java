package io.panal.images.reference;

import io.panal.api.text.ImageNames;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A parsed image reference: registry, repository path, and optionally a tag, a digest or both.
///
/// Parsed by docker's rules (`ParseNormalizedNamed` of docker's reference library); see [ImageNames].
///
/// @param domain the registry's host and port; `docker.io` by default
/// @param path the repository's path, such as `library/nginx`
/// @param tag the tag, if any; [#withDefaultTag] adds `latest`
public record Reference(String domain, String path, Optional<String> tag, Optional<Digest> digest) {
    /// The registry domain of image names without a host: `docker.io`.
    public static final String DEFAULT_DOMAIN = ImageNames.DEFAULT_DOMAIN;

    /// The host that serves the registry API for `docker.io`.
    public static final String DEFAULT_HOST = "registry-1.docker.io";
    /// Limits the characters of an image's repository path.
    private static final int PATH_LENGTH_MAX = 255;

    /// The regular expression for a single DNS label of a registry's host name.
    private static final String DOMAIN_PART = "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])";
    /// The regular expression for a registry's host name or IP address, with an optional port.
    private static final String DOMAIN =
            "(?:" + DOMAIN_PART + "(?:\\." + DOMAIN_PART + ")*|\\[(?:[a-fA-F0-9:]+)\\])(?::[0-9]+)?";
    /// The regular expression for a single segment of an image's repository path.
    private static final String PATH_PART = "[a-z0-9]+(?:(?:[._]|__|[-]+)[a-z0-9]+)*";
    /// The regular expression for an image's repository path, such as `library/nginx`.
    private static final String PATH = PATH_PART + "(?:/" + PATH_PART + ")*";
    /// The regular expression for an image tag.
    private static final String TAG = "[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}";
    /// The regular expression for the `algorithm:hex` digest in an image reference.
    private static final String DIGEST = "[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}";
    /// Splits a fully qualified image reference into domain, path, tag and digest.
    private static final Pattern REFERENCE = Pattern.compile(
            "(?<domain>" + DOMAIN + ")/(?<path>" + PATH + ")(?::(?<tag>" + TAG + "))?(?:@(?<digest>" + DIGEST + "))?");
    /// Matches a bare image id, which is not allowed as a repository name.
    private static final Pattern IMAGE_ID = Pattern.compile("[a-f0-9]{64}");
    /// Validates a repository path on its own, outside an image reference.
    private static final Pattern WHOLE_PATH = Pattern.compile(PATH);
    /// Validates a tag on its own, outside an image reference.
    private static final Pattern WHOLE_TAG = Pattern.compile(TAG);

    /// Parses an image name as a user writes the name, and expands short forms such as `nginx` to
    /// `docker.io/library/nginx`.
    ///
    /// @throws InvalidReferenceException with docker's message if the name is invalid
    public static Reference parse(String text) throws InvalidReferenceException {
        if (IMAGE_ID.matcher(text).matches()) {
            throw new InvalidReferenceException(
                    "invalid repository name (%s), cannot specify 64-byte hexadecimal strings".formatted(text));
        }
        String remote = ImageNames.remainder(text).split(":", 2)[0];
        if (!remote.equals(remote.toLowerCase(Locale.ROOT))) {
            throw new InvalidReferenceException(
                    "invalid reference format: repository name (%s) must be lowercase".formatted(remote));
        }
        Matcher matcher = REFERENCE.matcher(ImageNames.full(text));
        if (!matcher.matches()) {
            throw new InvalidReferenceException("invalid reference format");
        }
        return of(matcher);
    }

    /// Builds an image reference from a match of [#REFERENCE], and validates the path length and digest.
    private static Reference of(Matcher matcher) throws InvalidReferenceException {
        String path = matcher.group("path");
        if (path.length() > PATH_LENGTH_MAX) {
            throw new InvalidReferenceException("repository name must not be more than 255 characters");
        }
        String digest = matcher.group("digest");
        return new Reference(
                matcher.group("domain"),
                path,
                Optional.ofNullable(matcher.group("tag")),
                digest == null ? Optional.empty() : Optional.of(Digest.parse(digest)));
    }

    /// Returns whether the string is a valid repository path according to the distribution specification.
    public static boolean isPath(String text) {
        return text.length() <= PATH_LENGTH_MAX && WHOLE_PATH.matcher(text).matches();
    }

    /// Returns whether the string is a valid image tag, of at most 128 characters.
    public static boolean isTag(String text) {
        return WHOLE_TAG.matcher(text).matches();
    }

    /// Returns the full repository name without tag and digest, such as `docker.io/library/nginx`.
    public String name() {
        return domain + "/" + path;
    }

    /// Returns the short repository name that users write, such as `nginx`.
    public String familiarName() {
        return ImageNames.familiar(name());
    }

    /// Returns the short name with the tag and the digest, if present, such as `nginx:1.27`.
    public String familiar() {
        return familiarName() + tagAndDigestSuffix();
    }

    /// Returns the host to connect to, with an optional port. Maps `docker.io` to Docker Hub's registry host.
    public String registryHost() {
        return domain.equals(DEFAULT_DOMAIN) ? DEFAULT_HOST : domain;
    }

    /// Returns the manifest reference to request from the registry: the digest if present, otherwise the tag,
    /// otherwise `latest`.
    public String selector() {
        return digest.map(Digest::toString).or(() -> tag).orElse("latest");
    }

    /// Returns this reference, with the tag `latest` if both tag and digest are missing.
    public Reference withDefaultTag() {
        return tag.isPresent() || digest.isPresent() ? this : withTag("latest");
    }

    /// Returns a reference to the same repository with the tag `other` and without a digest.
    public Reference withTag(String other) {
        return new Reference(domain, path, Optional.of(other), Optional.empty());
    }

    /// Returns a copy that is pinned to the digest `exact`, and keeps the tag.
    public Reference pinnedTo(Digest exact) {
        return new Reference(domain, path, tag, Optional.of(exact));
    }

    /// Returns a reference to the bare repository, without tag and digest.
    public Reference withoutTagOrDigest() {
        return new Reference(domain, path, Optional.empty(), Optional.empty());
    }

    /// Returns the image's name in a host's image store: `NAME@DIGEST` if the reference has a digest, otherwise
    /// `NAME:TAG`.
    public String storeName() {
        return name() + (digest.isPresent() ? "@" : ":") + selector();
    }

    /// Returns the full reference, such as `docker.io/library/nginx:1.27`.
    @Override
    public String toString() {
        return name() + tagAndDigestSuffix();
    }

    /// Returns `:tag@digest`, omitting any absent part.
    private String tagAndDigestSuffix() {
        return tag.map(name -> ":" + name).orElse("")
                + digest.map(exact -> "@" + exact).orElse("");
    }
}
