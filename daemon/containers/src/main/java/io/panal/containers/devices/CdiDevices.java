package io.panal.containers.devices;

import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/// Reads vendors' CDI specification files from a list of directories, and injects the devices into containers.
/// Later directories take precedence.
public final class CdiDevices {
    /// The standard CDI directories, to which vendors' tools write.
    public static final List<Path> DEFAULT_DIRECTORIES = List.of(Path.of("/etc/cdi"), Path.of("/var/run/cdi"));

    /// The driver name of a device request that lists fully qualified CDI names.
    private static final String CDI_DRIVER = "cdi";
    /// The supported GPU vendors, each with the instruction for generating the CDI file.
    private static final List<GpuVendor> GPU_VENDORS = List.of(
            new GpuVendor(
                    "nvidia",
                    "install nvidia-container-toolkit, and run: nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml"),
            new GpuVendor(
                    "amd", "install amd-container-toolkit, and run: amd-ctk cdi generate --output=/etc/cdi/amd.json"));
    /// The capabilities that a GPU request may name. Every GPU in a CDI file is assumed to have all capabilities.
    private static final Set<String> GPU_CAPABILITIES =
            Set.of("gpu", "nvidia", "amd", "compute", "compat32", "graphics", "utility", "video", "display");

    /// The directories with CDI specification files. Later directories take precedence.
    private final List<Path> directories;

    /// A GPU vendor's name, and the advice to show when the vendor's CDI file is missing.
    private record GpuVendor(String vendor, String remedy) {
        /// Returns the CDI kind of this vendor's GPUs, such as `nvidia.com/gpu`.
        String kind() {
            return vendor + ".com/gpu";
        }
    }

    /// The result of reading all CDI files.
    ///
    /// @param devices the devices by fully qualified name
    /// @param errors the messages about invalid files
    private record Catalog(Map<String, DeviceDefinition> devices, List<String> errors) {}

    /// One CDI device's edits to a container, with the file that defines the device.
    private record DeviceDefinition(CdiFile file, ContainerEdits edits) {}

    /// Creates a reader of the given CDI directories. Later directories take precedence.
    public CdiDevices(List<Path> directories) {
        this.directories = List.copyOf(directories);
    }

    /// Returns the directories that are searched for CDI files.
    public List<Path> directories() {
        return directories;
    }

    /// Returns the fully qualified names of all CDI devices on this host, sorted.
    public List<String> names() throws IOException {
        return List.copyOf(read().devices().keySet());
    }

    /// Adds the requested devices to a container's OCI runtime specification.
    ///
    /// @param specification the specification, which is modified in place
    /// @throws IOException if a device is not available; the message names the device and the reason
    public void inject(List<CdiRequest> requests, ObjectNode specification) throws IOException {
        Catalog catalog = read();
        Set<String> requested = resolveDeviceNames(requests, catalog);
        Set<Path> used = new HashSet<>();
        for (String name : requested) {
            DeviceDefinition device = catalog.devices().get(name);
            if (device != null) {
                if (used.add(device.file().path())) {
                    apply(device.file().common(), specification);
                }
                apply(device.edits(), specification);
            }
        }
    }

    /// Checks that this host's CDI files define all requested devices.
    ///
    /// @throws IOException if a device is missing or the request is invalid
    public void require(CdiRequest request) throws IOException {
        Set<String> _ = resolveDeviceNames(List.of(request), read());
    }

    /// Returns the fully qualified CDI names for the requests, and throws if no CDI file defines a name.
    private Set<String> resolveDeviceNames(List<CdiRequest> requests, Catalog catalog) throws IOException {
        Set<String> requested = new LinkedHashSet<>();
        for (CdiRequest request : requests) {
            requested.addAll(
                    request.driver().equals(CDI_DRIVER)
                            ? explicitDeviceNames(request)
                            : resolveGpuNames(request, catalog));
        }
        List<String> missing = requested.stream()
                .filter(name -> !catalog.devices().containsKey(name))
                .toList();
        if (!missing.isEmpty()) {
            throw new IOException(
                    "CDI device injection failed: unresolvable CDI devices %s: no file in %s describes %s%s"
                            .formatted(
                                    String.join(", ", missing),
                                    formatDirectories(),
                                    missing.size() == 1 ? "it" : "them",
                                    catalog.errors().stream().map("; "::concat).collect(Collectors.joining())));
        }
        return requested;
    }

    /// Applies a CDI device's edits to a container's OCI runtime specification.
    private static void apply(ContainerEdits edits, ObjectNode specification) throws IOException {
        try {
            edits.apply(specification);
        } catch (IOException failed) {
            throw new IOException("CDI device injection failed: " + failed.getMessage(), failed);
        }
    }

    /// Joins the CDI directories with "or", for error messages.
    private String formatDirectories() {
        return directories.stream().map(Path::toString).collect(Collectors.joining(" or "));
    }

    /// Returns the device names in a request for the `cdi` driver. Rejects a count or options.
    private static List<String> explicitDeviceNames(CdiRequest request) throws IOException {
        if (request.count() != 0) {
            throw new IOException("unexpected count in CDI device request");
        }
        if (!request.options().isEmpty()) {
            throw new IOException("unexpected options in CDI device request");
        }
        return request.ids();
    }

    /// Converts a `--gpus` request to CDI names such as `nvidia.com/gpu=0`, using the first matching vendor on
    /// this host.
    private List<String> resolveGpuNames(CdiRequest request, Catalog catalog) throws IOException {
        String refusal = "could not select device driver \"%s\" with capabilities: [%s]"
                .formatted(
                        request.driver(),
                        request.capabilities().stream()
                                .map(set -> "[" + String.join(" ", set) + "]")
                                .collect(Collectors.joining(" ")));
        List<GpuVendor> fitting = GPU_VENDORS.stream()
                .filter(gpus -> List.of("", gpus.vendor()).contains(request.driver()))
                .toList();
        boolean isForGpus = request.capabilities().stream()
                .anyMatch(set -> set.contains("gpu") && GPU_CAPABILITIES.containsAll(set));
        if (fitting.isEmpty() || !isForGpus) {
            throw new IOException(refusal);
        }
        if (request.count() != 0 && !request.ids().isEmpty()) {
            throw new IOException("cannot set both Count and DeviceIDs on device request");
        }
        Optional<GpuVendor> found = fitting.stream()
                .filter(gpus ->
                        catalog.devices().keySet().stream().anyMatch(name -> name.startsWith(gpus.kind() + "=")))
                .findFirst();
        if (found.isEmpty()) {
            throw new IOException("%s: no file in %s describes %s: %s"
                    .formatted(
                            refusal,
                            formatDirectories(),
                            fitting.getFirst().kind(),
                            fitting.getFirst().remedy()));
        }
        Stream<String> which = request.ids().isEmpty()
                ? request.count() < 0
                        ? Stream.of("all")
                        : IntStream.range(0, request.count()).mapToObj(Integer::toString)
                : request.ids().stream();
        return which.map(id -> found.get().kind() + "=" + id).toList();
    }

    /// Parses all CDI files of this host into a catalog of devices.
    private Catalog read() throws IOException {
        Catalog known = new Catalog(new TreeMap<>(), new ArrayList<>());
        for (Path directory : directories) {
            if (Files.isDirectory(directory)) {
                read(directory, known);
            }
        }
        return known;
    }

    /// Adds the devices of one directory's CDI files to the catalog. A device that two files of the directory
    /// define is excluded.
    private static void read(Path directory, Catalog catalog) throws IOException {
        Map<String, DeviceDefinition> found = new TreeMap<>();
        Set<String> duplicates = new HashSet<>();
        List<Path> files = Directories.list(directory).stream()
                .filter(file -> file.toString().matches(".*\\.(json|yaml)"))
                .sorted()
                .toList();
        for (Path path : files) {
            try {
                CdiFile file = CdiFile.read(path);
                file.devices().forEach((name, edits) -> {
                    String qualifiedName = file.kind() + "=" + name;
                    DeviceDefinition other = found.put(qualifiedName, new DeviceDefinition(file, edits));
                    if (other != null && duplicates.add(qualifiedName)) {
                        catalog.errors()
                                .add("both %s and %s describe %s"
                                        .formatted(other.file().path(), path, qualifiedName));
                    }
                });
            } catch (IOException wrong) {
                catalog.errors().add("%s cannot be read: %s".formatted(path, wrong.getMessage()));
            }
        }
        catalog.devices().putAll(found);
        catalog.devices().keySet().removeAll(duplicates);
    }
}
