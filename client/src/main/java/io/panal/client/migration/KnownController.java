package io.panal.client.migration;

import io.panal.core.text.ImageNames;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists the well-known programs that act on other workloads through the Engine API.
///
/// They are recognised by their images, because they may reach the socket through a proxy.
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

    static Optional<KnownController> recognize(Workload workload) {
        String program = ImageNames.repository(workload.image()).replaceFirst(".*/", "");
        return Stream.of(values())
                .filter(controller -> program.matches(controller.imagePattern))
                .findFirst();
    }

    boolean hasLabelOn(Workload target) {
        return target.labels().stream().anyMatch(key -> key.matches(labelPattern));
    }

    /// Returns whether this program acts on the target. The two updaters need no label for that.
    boolean controls(Workload target) {
        boolean isUpdated = this == (target.isService() ? SHEPHERD : WATCHTOWER) && target.isActive();
        return isUpdated || hasLabelOn(target);
    }
}
