package io.panal.images.reference;

import io.panal.core.text.ImageNames;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of an image: registry, path, and a tag, a digest or both.
///
/// Parsed by docker's rules (`ParseNormalizedNamed` of its reference library); see [ImageNames].
///
/// @param domain host and port; `docker.io` by default
/// @param path such as `library/nginx`
/// @param tag may be missing; [#withDefaultTag] adds `latest`
public record Reference(String domain, String path, Optional<String> tag, Optional<Digest> digest) {
    /// The registry for names without a host.
    public static final String DEFAULT_DOMAIN = ImageNames.DEFAULT_DOMAIN;

    public static final String DEFAULT_HOST = "registry-1.docker.io";
    private static final int PATH_LENGTH_MAX = 255;

    private static final String DOMAIN_PART = "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])";
    private static final String DOMAIN =
            "(?:" + DOMAIN_PART + "(?:\\." + DOMAIN_PART + ")*|\\[(?:[a-fA-F0-9:]+)\\])(?::[0-9]+)?";
    private static final String PATH_PART = "[a-z0-9]+(?:(?:[._]|__|[-]+)[a-z0-9]+)*";
    private static final String PATH = PATH_PART + "(?:/" + PATH_PART + ")*";
    private static final String TAG = "[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}";
    private static final String DIGEST = "[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}";
    private static final Pattern REFERENCE = Pattern.compile(
            "(?<domain>" + DOMAIN + ")/(?<path>" + PATH + ")(?::(?<tag>" + TAG + "))?(?:@(?<digest>" + DIGEST + "))?");
    private static final Pattern IMAGE_ID = Pattern.compile("[a-f0-9]{64}");
    private static final Pattern WHOLE_PATH = Pattern.compile(PATH);
    private static final Pattern WHOLE_TAG = Pattern.compile(TAG);

    /// Reads a name that a user entered.
    ///
    /// @throws InvalidReferenceException with docker's message if it is invalid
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

    /// Whether the text is a valid path of a repository, by the distribution specification.
    public static boolean isPath(String text) {
        return text.length() <= PATH_LENGTH_MAX && WHOLE_PATH.matcher(text).matches();
    }

    /// Whether the text is a tag.
    public static boolean isTag(String text) {
        return WHOLE_TAG.matcher(text).matches();
    }

    /// `docker.io/library/nginx`.
    public String name() {
        return domain + "/" + path;
    }

    /// The short name, as users write it: `nginx`.
    public String familiarName() {
        return ImageNames.familiar(name());
    }

    /// The short name with tag and digest: `nginx:1.27`.
    public String familiar() {
        return familiarName() + tagAndDigestSuffix();
    }

    /// The registry's host, with its port if it has one.
    public String registryHost() {
        return domain.equals(DEFAULT_DOMAIN) ? DEFAULT_HOST : domain;
    }

    /// What to request from the registry: the digest or, without one, the tag, or `latest`.
    public String selector() {
        return digest.map(Digest::toString).or(() -> tag).orElse("latest");
    }

    /// This name with `latest` if it has neither tag nor digest.
    public Reference withDefaultTag() {
        return tag.isPresent() || digest.isPresent() ? this : withTag("latest");
    }

    /// The same repository with a tag and without a digest.
    public Reference withTag(String other) {
        return new Reference(domain, path, Optional.of(other), Optional.empty());
    }

    /// The same name with a digest; it keeps its tag.
    public Reference pinnedTo(Digest exact) {
        return new Reference(domain, path, tag, Optional.of(exact));
    }

    /// The repository without tag and digest.
    public Reference withoutTagOrDigest() {
        return new Reference(domain, path, Optional.empty(), Optional.empty());
    }

    /// The name in a host's store: by digest if there is one, otherwise by tag.
    public String storeName() {
        return name() + (digest.isPresent() ? "@" : ":") + selector();
    }

    /// The full form, `docker.io/library/nginx:1.27`.
    @Override
    public String toString() {
        return name() + tagAndDigestSuffix();
    }

    private String tagAndDigestSuffix() {
        return tag.map(name -> ":" + name).orElse("")
                + digest.map(exact -> "@" + exact).orElse("");
    }
}
