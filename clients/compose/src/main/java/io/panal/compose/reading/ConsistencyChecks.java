package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Validates a merged compose project: reports invalid names, conflicting keys, and services without an image.
final class ConsistencyChecks {
    /// Two compose keys that set the same number, and so may conflict.
    ///
    /// @param key the key directly in the service
    /// @param inDeploy the path of the equivalent key below `deploy`
    private record EquivalentKeys(String key, List<String> inDeploy) {}

    /// The service keys that have a synonym below `deploy`, such as `scale` and `deploy.replicas`.
    private static final List<EquivalentKeys> EQUIVALENT_KEYS = List.of(
            new EquivalentKeys("scale", List.of("replicas")),
            new EquivalentKeys("cpus", List.of("resources", "limits", "cpus")),
            new EquivalentKeys("mem_limit", List.of("resources", "limits", "memory")),
            new EquivalentKeys("mem_reservation", List.of("resources", "reservations", "memory")),
            new EquivalentKeys("pids_limit", List.of("resources", "limits", "pids")));

    /// The merged compose project to validate.
    private final Mapping project;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;

    ConsistencyChecks(Mapping project, Diagnostics findings) {
        this.project = project;
        this.findings = findings;
    }

    /// Validates every service, job, network, volume, config, secret and model of the compose project, and reports
    /// the errors.
    void check() {
        for (String kind : List.of("services", "jobs", "networks", "volumes", "configs", "secrets", "models")) {
            project.mappingAt(kind).entries().forEach((name, entry) -> {
                checkName(name, entry.place(), KeyPath.of(kind, name));
                if (entry.value() instanceof Mapping object) {
                    checkObject(kind, object, entry.place(), KeyPath.of(kind, name));
                }
            });
        }
        project.mappingAt("jobs").entries().forEach((name, entry) -> {
            if (project.mappingAt("services").at(name).isPresent()) {
                findings.addError(entry.place(), KeyPath.of("jobs", name), ComposeText.NAME_OF_A_SERVICE.format());
            }
        });
    }

    /// Reports an error unless the name consists of ASCII letters, digits, `.`, `_` and `-`.
    private void checkName(String name, Place place, KeyPath trail) {
        boolean isName = !name.isEmpty() && name.chars().allMatch(ConsistencyChecks::isNameCharacter);
        if (!isName) {
            findings.addError(place, trail, ComposeText.INVALID_NAME_CHARACTERS.format());
        }
    }

    private static boolean isNameCharacter(int character) {
        return "._-".indexOf(character) >= 0 || (character < 128 && Character.isLetterOrDigit(character));
    }

    /// Reports missing or conflicting keys in one entry of the top-level compose section `kind`.
    private void checkObject(String kind, Mapping object, Place place, KeyPath trail) {
        switch (kind) {
            case "configs", "secrets" ->
                requireAtMostOneKey(object, List.of("file", "content", "environment"), place, trail);
            case "services" -> checkService(object, place, trail);
            case "jobs" -> {
                checkService(object, place, trail);
                if (Stream.of("manual", "schedule")
                        .noneMatch(key -> object.mappingAt("triggers").at(key).isPresent())) {
                    findings.addError(place, trail.at("triggers"), ComposeText.NEEDS_TRIGGER.format());
                }
            }
            default -> {}
        }
    }

    /// Reports an error if the object sets several of the mutually exclusive `keys`.
    private void requireAtMostOneKey(Mapping object, List<String> keys, Place place, KeyPath trail) {
        List<String> present =
                keys.stream().filter(key -> object.at(key).isPresent()).toList();
        if (present.size() > 1) {
            findings.addError(
                    place,
                    trail,
                    present.size() == 2
                            ? ComposeText.TWO_EXCLUSIVE_KEYS.format(present.get(0), present.get(1))
                            : ComposeText.MORE_EXCLUSIVE_KEYS.format(
                                    present.get(0),
                                    present.get(1),
                                    String.join("` and `", present.subList(2, present.size()))));
        }
    }

    /// Reports a service without an image or with conflicting keys, and warns of a `container_name` that several
    /// replicas share.
    private void checkService(Mapping service, Place place, KeyPath trail) {
        if (Stream.of("image", "build", "provider")
                .noneMatch(key -> service.at(key).isPresent())) {
            findings.addError(place, trail, ComposeText.NEEDS_IMAGE_OR_BUILD.format());
        }
        if (!service.mappingAt("networks").entries().isEmpty()) {
            requireAtMostOneKey(service, List.of("network_mode", "networks"), place, trail);
        }
        EQUIVALENT_KEYS.forEach(twice -> requireEqualValues(service, twice, trail));
        long copies = Long.parseLong(service.text("scale")
                .or(() -> service.mappingAt("deploy").text("replicas"))
                .orElse("1"));
        if (service.at("container_name").isPresent() && copies > 1) {
            findings.addWarning(place, trail.at("container_name"), ComposeText.NAME_FOR_ALL_TASKS.format(copies));
        }
    }

    /// Reports an error if a service gives different numbers to two synonymous keys, such as `scale` and
    /// `deploy.replicas`.
    private void requireEqualValues(Mapping service, EquivalentKeys keys, KeyPath trail) {
        Mapping below = service.mappingAt("deploy");
        for (String step : keys.inDeploy().subList(0, keys.inDeploy().size() - 1)) {
            below = below.mappingAt(step);
        }
        Optional<BigDecimal> ofService = service.text(keys.key()).map(BigDecimal::new);
        Optional<BigDecimal> deployed = below.text(keys.inDeploy().getLast()).map(BigDecimal::new);
        if (ofService.isPresent() && deployed.isPresent() && ofService.get().compareTo(deployed.get()) != 0) {
            findings.addError(
                    service.at(keys.key()).orElse(service).place(),
                    trail.at(keys.key()),
                    ComposeText.DIFFERS_FROM_DEPLOY.format(String.join(".", keys.inDeploy())));
        }
    }
}
