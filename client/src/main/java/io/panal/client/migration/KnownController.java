package io.panal.client.migration;

import io.panal.core.text.ImageNames;
import java.util.Optional;
import java.util.stream.Stream;

/// The well-known programs, such as Traefik and Watchtower, that act on other workloads through the Engine API.
///
/// A program is recognised by image name, because access to the engine's socket may pass through a proxy.
enum KnownController {
    SWARM_CRONJOB("swarm-cronjob", "swarm\\.cronjob\\..*"),
    OFELIA("ofelia|chadburn", "(ofelia|chadburn)\\..*"),
    TRAEFIK("traefik", "traefik\\..*"),
    CADDY("caddy-docker-proxy", "caddy([._].*)?"),
    AUTOHEAL("autoheal", "autoheal"),
    VOLUME_BACKUP("docker-volume-backup", "docker-volume-backup\\..*"),
    SHEPHERD("shepherd|gantry", "(shepherd|gantry)\\..*"),
    WATCHTOWER("watchtower", "com\\.centurylinklabs\\.watchtower\\..*");

    private final String imagePattern;
    private final String labelPattern;

    KnownController(String imagePattern, String labelPattern) {
        this.imagePattern = imagePattern;
        this.labelPattern = labelPattern;
    }

    /// Identifies the controller program that a workload runs, by image name; empty for an unknown image.
    static Optional<KnownController> recognize(Workload workload) {
        String program = ImageNames.repository(workload.image()).replaceFirst(".*/", "");
        return Stream.of(values())
                .filter(controller -> program.matches(controller.imagePattern))
                .findFirst();
    }

    /// Returns whether the target has a label that configures this program, such as `traefik.*`.
    boolean hasLabelOn(Workload target) {
        return target.labels().stream().anyMatch(key -> key.matches(labelPattern));
    }

    /// Returns whether this program acts on the target, judging by the target's labels. The image updaters need no
    /// label: Shepherd acts on all active services, and Watchtower on all running containers.
    boolean controls(Workload target) {
        boolean isUpdated = this == (target.isService() ? SHEPHERD : WATCHTOWER) && target.isActive();
        return isUpdated || hasLabelOn(target);
    }
}
