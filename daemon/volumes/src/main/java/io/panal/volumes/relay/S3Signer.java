package io.panal.volumes.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.Hashes;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Signs the requests with which restic works on one repository and its numbered siblings, and no others (AWS
/// Signature Version 4). The data goes from the worker straight to the server.
///
/// @param settings the repository's variables, with its key
record S3Signer(S3Location location, Map<String, String> settings, boolean mayWrite) {
    /// The headers that a request may have. Others could copy or publish an object.
    static final List<String> HEADERS = List.of("content-md5", "content-type", "range");

    private static final Set<String> LISTING_PARAMETERS = Set.of(
            "list-type",
            "prefix",
            "delimiter",
            "continuation-token",
            "encoding-type",
            "fetch-owner",
            "marker",
            "max-keys",
            "start-after");
    private static final Set<String> UPLOAD_PARAMETERS = Set.of("uploads", "uploadId", "partNumber");
    private static final String PAYLOAD = "UNSIGNED-PAYLOAD";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    S3Request.Signed sign(S3Request request, Instant now) {
        if (!isPermitted(request)) {
            return S3Request.Signed.REFUSED;
        }
        String time = TIME.format(now);
        String host = location.hostIn(request.region());
        Map<String, String> headers = new TreeMap<>(request.headers());
        headers.putAll(Map.of("host", host, "x-amz-date", time, "x-amz-content-sha256", PAYLOAD));
        if (!settings.getOrDefault("AWS_SESSION_TOKEN", "").isEmpty()) {
            headers.put("x-amz-security-token", settings.getOrDefault("AWS_SESSION_TOKEN", ""));
        }
        String path = encode(request.path()).replace("%2F", "/");
        String query = new TreeMap<>(request.query())
                .entrySet().stream()
                        .map(parameter -> parameter.getKey() + "=" + encode(parameter.getValue()))
                        .collect(Collectors.joining("&"));
        String names = String.join(";", headers.keySet());
        String lines = headers.entrySet().stream()
                .map(header -> header.getKey() + ":" + header.getValue() + "\n")
                .collect(Collectors.joining());
        List<String> scope = List.of(time.substring(0, 8), request.region(), "s3", "aws4_request");
        byte[] key = ("AWS4" + settings.get("AWS_SECRET_ACCESS_KEY")).getBytes(UTF_8);
        for (String part : scope) {
            key = hmac(key, part);
        }
        String digest = Hashes.hex(String.join("\n", request.method(), path, query, lines, names, PAYLOAD));
        byte[] signature = hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, String.join("/", scope), digest));
        headers.remove("host");
        headers.put(
                "authorization",
                "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                        .formatted(
                                settings.get("AWS_ACCESS_KEY_ID"),
                                String.join("/", scope),
                                names,
                                HexFormat.of().formatHex(signature)));
        return new S3Request.Signed(
                location.scheme() + "://" + host + path + (query.isEmpty() ? "" : "?" + query), headers);
    }

    private boolean isPermitted(S3Request request) {
        boolean isRead = List.of("GET", "HEAD").contains(request.method());
        boolean isWrite = List.of("PUT", "POST", "DELETE").contains(request.method());
        boolean isWellFormed = request.region().matches("[\\w-]{1,64}")
                && HEADERS.containsAll(request.headers().keySet())
                && request.headers().values().stream().allMatch(value -> value.matches("[ -~]*"));
        if (!isWellFormed || !(isRead || (isWrite && mayWrite))) {
            return false;
        }
        String bucket = "/" + location.bucket() + "/";
        String inside = Pattern.quote(location.path()) + "(\\+\\d+)?/";
        Set<String> parameters = request.query().keySet();
        if (!request.path().equals(bucket)) {
            return request.path().matches(Pattern.quote(bucket) + inside + "\\w+(/\\w+){0,2}")
                    && UPLOAD_PARAMETERS.containsAll(parameters);
        }
        return switch (request.method()) {
            // These ask whether the bucket exists, and create it.
            case "HEAD", "PUT" -> parameters.isEmpty();
            case "GET" ->
                parameters.equals(Set.of("location"))
                        || (LISTING_PARAMETERS.containsAll(parameters)
                                && request.query().getOrDefault("prefix", "").matches(inside + "[\\w/]*"));
            default -> false;
        };
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    private static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has HMAC-SHA256", impossible);
        }
    }

    @Override
    public String toString() {
        return "the signer for " + location;
    }
}
