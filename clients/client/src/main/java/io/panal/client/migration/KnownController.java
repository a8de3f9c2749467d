package io.panal.client.migration;

import io.panal.api.text.ImageNames;
import java.util.Optional;
import java.util.stream.Stream;

/// The well-known programs, such as Traefik and Watchtower, that act on other workloads through the Engine API.
///
/// A program is recognised by image name, because access to the engine's socket may pass through a proxy.
enum KnownController {
    /// The scheduler swarm-cronjob, which starts labelled services periodically.
    SWARM_CRONJOB("swarm-cronjob", "swarm\\.cronjob\\..*"),
    /// The job schedulers Ofelia and Chadburn, which run commands in labelled containers.
    OFELIA("ofelia|chadburn", "(ofelia|chadburn)\\..*"),
    /// The reverse proxy Traefik, which discovers backends by label.
    TRAEFIK("traefik", "traefik\\..*"),
    /// The reverse proxy caddy-docker-proxy, which discovers backends by label.
    CADDY("caddy-docker-proxy", "caddy([._].*)?"),
    /// The tool autoheal, which restarts unhealthy containers.
    AUTOHEAL("autoheal", "autoheal"),
    /// The tool docker-volume-backup, which stops labelled containers during a backup.
    VOLUME_BACKUP("docker-volume-backup", "docker-volume-backup\\..*"),
    /// The tools Shepherd and Gantry, which update the images of swarm services.
    SHEPHERD("shepherd|gantry", "(shepherd|gantry)\\..*"),
    /// The tool Watchtower, which updates the images of standalone containers.
    WATCHTOWER("watchtower", "com\\.centurylinklabs\\.watchtower\\..*");

    /// A regular expression for the last path segment of this program's image name.
    private final String imagePattern;
    /// A regular expression for the label keys that mark a service or container as managed by this program.
    private final String labelPattern;

    KnownController(String imagePattern, String labelPattern) {
        this.imagePattern = imagePattern;
        this.labelPattern = labelPattern;
    }

    /// Identifies by image name whether a service or container runs a known tool such as Traefik or Watchtower;
    /// empty otherwise.
    static Optional<KnownController> recognize(Workload workload) {
        String program = ImageNames.repository(workload.image()).replaceFirst(".*/", "");
        return Stream.of(values())
                .filter(controller -> program.matches(controller.imagePattern))
                .findFirst();
    }

    /// Returns whether a workload has a label addressed to this controller program, such as `traefik.*` for
    /// Traefik.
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
