package io.panal.machines.store;

import static io.panal.machines.store.StoreJson.object;

import io.panal.machines.model.Address;
import io.panal.machines.model.EngineOptions;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Serializes and parses a machine's `config.json`. Uses docker-machine's format (ConfigVersion 3), so that
/// existing scripts can read the file.
public final class MachineConfigJson {
    /// The version of docker-machine's `config.json` format that is written.
    private static final long CONFIG_VERSION = 3;

    private MachineConfigJson() {}

    /// Converts a machine's configuration to the JSON tree that is stored, and that `panal machine inspect`
    /// prints.
    public static Map<String, Object> write(Machine machine, MachineStorage storage) {
        return object(
                "ConfigVersion",
                CONFIG_VERSION,
                "Driver",
                DriverConfigJson.write(machine, storage),
                "DriverName",
                machine.plan().driver().name(),
                "HostOptions",
                object(
                        "Driver",
                        "",
                        "Memory",
                        0,
                        "Disk",
                        0,
                        "EngineOptions",
                        writeEngineOptions(machine.plan().engine()),
                        "SwarmOptions",
                        object("IsSwarm", false, "Address", "", "Discovery", "", "Master", false),
                        "AuthOptions",
                        writeAuthOptions(machine, storage)),
                "Name",
                machine.name().text());
    }

    /// Converts daemon options to a JSON object with docker-machine's field names.
    public static Map<String, Object> writeEngineOptions(EngineOptions engine) {
        return object(
                "ArbitraryFlags", engine.flags(),
                "Env", engine.environment(),
                "InsecureRegistry", engine.insecureRegistries(),
                "Labels", engine.labels(),
                "RegistryMirror", engine.registryMirrors(),
                "StorageDriver", engine.storageDriver(),
                "TlsVerify", true);
    }

    /// Builds the `AuthOptions` section of `config.json`, with the paths of the TLS certificates and keys.
    private static Map<String, Object> writeAuthOptions(Machine machine, MachineStorage storage) {
        var shared = storage.certificates();
        var folder = storage.folder(machine.name()).path();
        return object(
                "CertDir", shared.toString(),
                "CaCertPath", shared.resolve("ca.pem").toString(),
                "CaPrivateKeyPath", shared.resolve("ca-key.pem").toString(),
                "ServerCertPath", folder.resolve("server.pem").toString(),
                "ServerKeyPath", folder.resolve("server-key.pem").toString(),
                "ClientKeyPath", shared.resolve("key.pem").toString(),
                "ServerCertSANs", machine.plan().alternativeNames(),
                "StorePath", folder.toString(),
                "ClientCertPath", shared.resolve("cert.pem").toString());
    }

    /// Parses the content of a machine's `config.json`.
    static Machine read(String text) throws JsonUnreadable {
        try {
            var root = StoreJson.read(text);
            var driver = objectField(root, "Driver");
            var options = objectField(root, "HostOptions");
            var engine = objectField(options, "EngineOptions");
            var plan = new MachinePlan(
                    MachineName.of(stringField(root, "Name")),
                    DriverConfigJson.read(stringField(root, "DriverName"), driver),
                    new EngineOptions(
                            stringListField(engine, "ArbitraryFlags"),
                            stringListField(engine, "Env"),
                            stringListField(engine, "InsecureRegistry"),
                            stringListField(engine, "Labels"),
                            stringListField(engine, "RegistryMirror"),
                            stringField(engine, "StorageDriver")),
                    stringListField(objectField(options, "AuthOptions"), "ServerCertSANs"));
            return new Machine(
                    plan,
                    Address.parse(stringField(driver, "IPAddress")),
                    Instant.parse(stringField(driver, "Created")),
                    Boolean.TRUE.equals(driver.get("Complete")));
        } catch (DateTimeException | MachineFailure wrong) {
            throw new JsonUnreadable(String.valueOf(wrong.getMessage()), wrong);
        }
    }

    /// Returns a required field that holds a nested JSON object.
    private static Map<String, Object> objectField(Map<String, Object> parent, String name) throws JsonUnreadable {
        if (parent.get(name) instanceof Map<?, ?> map) {
            return StoreJson.nonNullFields(map);
        }
        throw new JsonUnreadable("no object " + name, null);
    }

    /// Returns a required string field of a JSON object.
    static String stringField(Map<String, Object> parent, String name) throws JsonUnreadable {
        if (parent.get(name) instanceof String text) {
            return text;
        }
        throw new JsonUnreadable("no text " + name, null);
    }

    /// Returns a required numeric field of a JSON object.
    static long numberField(Map<String, Object> parent, String name) throws JsonUnreadable {
        if (parent.get(name) instanceof Number number) {
            return number.longValue();
        }
        throw new JsonUnreadable("no number " + name, null);
    }

    /// Returns a required JSON array as strings, without null elements.
    private static List<String> stringListField(Map<String, Object> parent, String name) throws JsonUnreadable {
        if (parent.get(name) instanceof List<?> list) {
            return list.stream().filter(Objects::nonNull).map(Object::toString).toList();
        }
        throw new JsonUnreadable("no list " + name, null);
    }
}
