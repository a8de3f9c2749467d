package io.panal.volumes.relay;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The parts of restic's `s3:[SCHEME://]HOST/BUCKET[/PATH]`.
///
/// @param path the repository's prefix in the bucket, without a slash at either end
record S3Location(String scheme, String host, String bucket, String path) {
    private static final Pattern FORM = Pattern.compile("s3:(?:(https?):)?(?://)?([^/]*)/*([^/]*)(.*)");

    static S3Location parse(String location) {
        Matcher parts = FORM.matcher(location);
        if (!parts.matches()) {
            throw new IllegalStateException("a repository that is not in S3 has passed as one");
        }
        return new S3Location(
                parts.group(1) == null ? "https" : parts.group(1),
                parts.group(2).replaceFirst("http".equals(parts.group(1)) ? ":80$" : ":443$", ""),
                parts.group(3),
                Stream.of(parts.group(4).split("/", -1))
                        .filter(name -> !name.isEmpty() && !name.equals("."))
                        .collect(Collectors.joining("/")));
    }

    /// Returns the host for a bucket's region. In path style, Amazon's general host serves only `us-east-1`.
    String hostIn(String region) {
        return host.equals("s3.amazonaws.com") && !region.equals("us-east-1")
                ? "s3.%s.amazonaws.com".formatted(region)
                : host;
    }
}
