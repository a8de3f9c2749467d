package io.panal.machines.store;

import static io.panal.machines.store.MachineConfigJson.numberField;
import static io.panal.machines.store.MachineConfigJson.stringField;
import static io.panal.machines.store.StoreJson.object;

import io.panal.machines.model.Address;
import io.panal.machines.model.Driver;
import io.panal.machines.model.Hypervisor;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.model.SshLogin;
import java.util.Map;

/// Serializes and parses the `Driver` section of a machine's `config.json`. As in docker-machine, the fields
/// depend on the driver.
final class DriverConfigJson {
    private DriverConfigJson() {}

    /// Builds the `Driver` section of a machine's `config.json`.
    static Map<String, Object> write(Machine machine, MachineStorage storage) {
        var record = object(
                "IPAddress", machine.address().toString(),
                "MachineName", machine.name().text(),
                "StorePath", storage.path().toString(),
                "Created", machine.createdAt().toString(),
                "Complete", machine.complete());
        switch (machine.plan().driver()) {
            case Driver.Local local -> {
                record.put("SSHUser", SshLogin.ROOT);
                record.put("HostOnlyCIDR", local.subnet().toString());
                record.putAll(writeLimits(local.limits()));
            }
            case Driver.Virtual virtual -> {
                record.put("SSHUser", SshLogin.ROOT);
                record.put("SSHPort", SshLogin.DEFAULT_PORT);
                record.put(
                        "SSHKeyPath",
                        storage.folder(machine.name()).path().resolve("id").toString());
                record.put("HostOnlyCIDR", virtual.subnet().toString());
                record.putAll(writeLimits(virtual.limits()));
                record.put("Image", virtual.image());
                record.put("Package", virtual.software());
            }
            case Driver.Generic generic -> {
                record.put("SSHUser", generic.login().user());
                record.put("SSHPort", generic.login().port());
                record.put("SSHKeyPath", generic.login().key());
                record.put("Package", generic.software());
            }
        }
        return record;
    }

    /// Converts a machine's CPU, memory and disk limits to fields of `config.json`.
    private static Map<String, Object> writeLimits(MachineLimits limits) {
        return object(
                "NanoCPUs", limits.nanoCpus(),
                "CPU", Math.ceilDiv(limits.nanoCpus(), 1_000_000_000L),
                "Memory", limits.memoryMegabytes(),
                "MemoryBytes", limits.memoryBytes(),
                "DiskSize", limits.diskMegabytes(),
                "DiskBytes", limits.diskBytes());
    }

    /// Parses the `Driver` section of a machine's `config.json`; `name` is the driver's name.
    static Driver read(String name, Map<String, Object> record) throws JsonUnreadable, MachineFailure {
        return switch (name) {
            case Driver.Local.NAME ->
                new Driver.Local(MachineSubnet.parse(stringField(record, "HostOnlyCIDR")), readLimits(record));
            case Driver.Generic.NAME ->
                new Driver.Generic(
                        Address.parse(stringField(record, "IPAddress")),
                        new SshLogin(
                                stringField(record, "SSHUser"),
                                (int) numberField(record, "SSHPort"),
                                stringField(record, "SSHKeyPath")),
                        stringField(record, "Package"));
            default ->
                new Driver.Virtual(
                        Hypervisor.of(name).orElseThrow(() -> new JsonUnreadable("no driver " + name, null)),
                        MachineSubnet.parse(stringField(record, "HostOnlyCIDR")),
                        readLimits(record),
                        stringField(record, "Image"),
                        stringField(record, "Package"));
        };
    }

    /// Parses a machine's CPU, memory and disk limits from the `Driver` section of `config.json`.
    private static MachineLimits readLimits(Map<String, Object> record) throws JsonUnreadable {
        return new MachineLimits(
                numberField(record, "NanoCPUs"), numberField(record, "MemoryBytes"), numberField(record, "DiskBytes"));
    }
}
