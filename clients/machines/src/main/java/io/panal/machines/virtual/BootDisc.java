package io.panal.machines.virtual;

import io.panal.machines.host.HostCommand;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Builds an ISO image that boots the base image's kernel with a given command line, for hypervisors that cannot
/// boot a kernel directly.
final class BootDisc {
    /// The template of the shell script that builds the ISO image with xorriso. The boot loader paths come from
    /// Debian's packages isolinux and syslinux-common.
    private static final String SCRIPT = """
            directory=$(mktemp -d)
            trap 'rm -rf "$directory"' EXIT
            cp /usr/lib/ISOLINUX/isolinux.bin /usr/lib/syslinux/modules/bios/ldlinux.c32 "$directory/"
            cp {KERNEL} "$directory/vmlinuz"
            cp {FIRST} "$directory/initrd"
            cp {SETTINGS} "$directory/isolinux.cfg"
            xorriso -as mkisofs -quiet -V PANAL -o {DISC} -b isolinux.bin -c boot.cat \\
                -no-emul-boot -boot-load-size 4 -boot-info-table "$directory"
            """;

    private BootDisc() {}

    /// Creates an ISO file that boots the base image's kernel with the given kernel command line.
    static void write(Path disc, BaseImage base, String commandLine) throws IOException {
        if (!Files.exists(Path.of("/usr/lib/ISOLINUX/isolinux.bin"))) {
            throw new MachineFailure(
                    "the boot loader for the machine's CD image is missing. Install it (Debian, Ubuntu: apt-get install isolinux syslinux-common)");
        }
        var settings = disc.resolveSibling("isolinux.cfg");
        MachineStorage.writeAtomically(settings, """
                DEFAULT panal
                LABEL panal
                KERNEL /vmlinuz
                INITRD /initrd
                APPEND %s
                """.formatted(commandLine));
        HostCommand.script(
                "the machine's CD image cannot be created",
                List.of("/bin/sh", "-e"),
                SCRIPT.replace("{KERNEL}", HostCommand.shellQuote(base.kernel()))
                        .replace("{FIRST}", HostCommand.shellQuote(base.initrd()))
                        .replace("{SETTINGS}", HostCommand.shellQuote(settings))
                        .replace("{DISC}", HostCommand.shellQuote(disc)));
        Files.delete(settings);
    }
}
