package io.panal.node.images;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.store.StoredImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An index of the containers that use each image, as the root file system or as a mount.
///
/// @param byId the containers by image ID
public record ImageUsers(Map<String, List<Container>> byId) {
    /// Builds the index from all containers of this host, including stopped containers.
    public static ImageUsers of(Containers containers) throws ContainersException {
        Map<String, String> ids = new HashMap<>();
        for (StoredImage image : containers.images().list()) {
            ids.put(image.digest(), image.configuration().id());
        }
        Map<String, List<Container>> users = new HashMap<>();
        for (Container container : containers.list()) {
            List<String> digests = new ArrayList<>(List.of(container.image()));
            for (MountPlan mount : container.plan().mounts()) {
                if (mount instanceof MountPlan.Image image) {
                    digests.add(image.digest());
                }
            }
            digests.stream()
                    .map(digest -> ids.getOrDefault(digest, digest))
                    .distinct()
                    .forEach(id ->
                            users.computeIfAbsent(id, _ -> new ArrayList<>()).add(container));
        }
        return new ImageUsers(users);
    }

    /// Returns the containers that use an image; empty if the image is unused.
    public List<Container> containersUsing(StoredImage image) {
        return byId.getOrDefault(image.configuration().id(), List.of());
    }
}
