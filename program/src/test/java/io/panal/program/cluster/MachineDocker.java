package io.panal.program.cluster;

/// The real Docker beside Panal in a machine. There, `docker` then talks to Docker, and `panal` to Panal.
///
/// @param script the path of `setup/machine-docker` inside machines
record MachineDocker(String script) {
    /// Call it before the machines start: they may not see files that this host gets later.
    static MachineDocker fetch() {
        return new MachineDocker(
                Commands.run("../setup/machine-docker", "fetch").requireSuccess());
    }

    /// Returns when Docker answers at `/run/docker.sock`.
    void start(MachineFixture place, String machine, String... options) {
        place.runInside(machine, script + " start " + String.join(" ", options)).requireSuccess();
    }
}
