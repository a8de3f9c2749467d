package io.panal.images.debian;

import io.panal.api.reason.PullText;
import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A whole JDK on this host, from which the images of Java are built. The runtime in Panal's package is none: it
/// has no compiler, and only the modules that Panal needs.
///
/// @param version the version, such as `25.0.3`
record HostJdk(Path home, String version) {
    /// The directory in which Debian's and Adoptium's packages install JDKs.
    private static final Path INSTALLED_JDKS = Path.of("/usr/lib/jvm");

    /// Returns the JDK that runs Panal, or else an installed one of the same feature release.
    ///
    /// @throws IOException if there is none
    static HostJdk find() throws IOException {
        List<Path> homes = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
        if (Files.isDirectory(INSTALLED_JDKS)) {
            homes.addAll(Directories.list(INSTALLED_JDKS).stream().sorted().toList());
        }
        return findAmong(homes, Runtime.version().feature());
    }

    /// Returns the first of the directories that holds a JDK of a feature release, such as 25.
    ///
    /// @throws IOException if there is none
    static HostJdk findAmong(List<Path> homes, int feature) throws IOException {
        Pattern versionLine = Pattern.compile("(?m)^JAVA_VERSION=\"(%d\\b[^\"]*)\"".formatted(feature));
        for (Path home : homes) {
            boolean hasTools =
                    Files.isExecutable(home.resolve("bin/javac")) && Files.isExecutable(home.resolve("bin/jlink"));
            if (hasTools && Files.isReadable(home.resolve("release"))) {
                Matcher version = versionLine.matcher(Files.readString(home.resolve("release")));
                if (version.find()) {
                    return new HostJdk(home.toRealPath(), version.group(1));
                }
            }
        }
        throw new IOException(PullText.NO_JDK_FOR_IMAGE.format(feature, INSTALLED_JDKS));
    }
}
