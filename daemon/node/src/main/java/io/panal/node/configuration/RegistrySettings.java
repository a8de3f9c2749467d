package io.panal.node.configuration;

import io.panal.api.model.ImageBudget;
import io.panal.api.text.Durations;
import io.panal.images.outside.Proxies;
import io.panal.node.swarm.NodeOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses the daemon settings for registries, proxies and image garbage collection.
final class RegistrySettings {
    /// Matches an IPv4 or IPv6 range in `insecure-registries`.
    private static final Pattern CIDR = Pattern.compile(
            "((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(\\.(?!/)|(?=/))){4}/(3[0-2]|[12]?[0-9])|[0-9a-fA-F]*:[0-9a-fA-F:]*:[0-9a-fA-F]*/(12[0-8]|1[01][0-9]|[1-9]?[0-9])");

    private RegistrySettings() {}

    /// Parses the daemon settings for insecure registries, mirrors, HTTP proxies and image garbage collection.
    static DaemonOptions.Registries registries(Configuration configuration) throws IOException {
        return new DaemonOptions.Registries(
                parseInsecureRegistries(configuration),
                mirrors(configuration),
                NodeOptions.isLocalMachine() && configuration.isOn("made-images", true),
                proxies(configuration),
                parseImageBudget(configuration));
    }

    /// Parses the `image-gc-*` settings, which limit the disk space of unused images.
    private static ImageBudget parseImageBudget(Configuration configuration) throws IOException {
        ImageBudget defaults = ImageBudget.DEFAULT;
        long percent = configuration.value("image-gc-disk-percent").asLong(defaults.diskPercent());
        if (percent < 1 || percent > 100) {
            throw new IOException("image-gc-disk-percent: %d is not between 1 and 100".formatted(percent));
        }
        Optional<String> age = configuration.text("image-gc-min-age");
        Optional<Duration> minimumAge = age.isEmpty() ? Optional.of(defaults.minimumAge()) : Durations.parse(age.get());
        if (minimumAge.filter(Duration::isPositive).isEmpty()) {
            throw new IOException(
                    "image-gc-min-age: \"%s\" is not a positive duration, such as 5m".formatted(age.orElse("")));
        }
        return new ImageBudget(
                configuration.has("image-gc-max-unused")
                        ? configuration.bytes("image-gc-max-unused")
                        : defaults.unusedBytes(),
                (int) percent,
                minimumAge.orElseThrow());
    }

    private static List<String> parseInsecureRegistries(Configuration configuration) throws IOException {
        List<String> named = new ArrayList<>();
        for (String text : configuration.list("insecure-registries")) {
            String name = text.replaceFirst("^https?://", "");
            if (name.contains("/") && !CIDR.matcher(name).matches()) {
                throw new IOException(
                        "--insecure-registry %s: write a host (registry.example.com:5000) or a range (10.0.0.0/8)"
                                .formatted(text));
            }
            named.add(name);
        }
        return named;
    }

    /// Returns the validated URLs of `registry-mirrors`.
    private static List<String> mirrors(Configuration configuration) throws IOException {
        for (String mirror : configuration.list("registry-mirrors")) {
            if (!mirror.matches("https?://[^/?#@]+/?")) {
                throw new IOException("--registry-mirror %s: write http://HOST:PORT or https://HOST, without a path"
                        .formatted(mirror));
            }
        }
        return configuration.list("registry-mirrors");
    }

    /// Returns the effective `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`. The daemon settings override the
    /// environment variables, as in dockerd.
    private static Map<String, String> proxies(Configuration configuration) {
        Map<String, String> proxies = new HashMap<>();
        for (String name : List.of("http-proxy", "https-proxy", "no-proxy")) {
            String variable = name.replace('-', '_').toUpperCase(Locale.ROOT);
            proxies.put(
                    variable,
                    configuration
                            .text(name)
                            .filter(text -> !text.isEmpty())
                            .orElse(Proxies.variable(System.getenv(), variable)));
        }
        return proxies;
    }
}
