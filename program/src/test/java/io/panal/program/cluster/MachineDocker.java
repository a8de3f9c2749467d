package io.panal.program.cluster;

/// Runs a real Docker daemon beside Panal in a test machine. In that machine, `docker` then connects to Docker,
/// and `panal` to Panal.
///
/// @param script the path of `setup/machine-docker` inside machines
record MachineDocker(String script) {
    /// Fetches Docker's binaries to this host. Must be called before the machines start, because files added to
    /// the host later may be invisible in the machines.
    static MachineDocker fetch() {
        return new MachineDocker(
                Commands.run("../setup/machine-docker", "fetch").requireSuccess());
    }

    /// Starts Docker in the machine, and waits until Docker responds at `/run/docker.sock`.
    void start(MachineFixture place, String machine, String... options) {
        place.runInside(machine, script + " start " + String.join(" ", options)).requireSuccess();
    }
}
