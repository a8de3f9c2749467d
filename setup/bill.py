#!/usr/bin/env python3
"""setup/bill.py BUILT [ARCHIVE...]   prints the bill of materials (CycloneDX) of the program in BUILT, and of the Java runtimes in these .tar.gz.
setup/bill.py --inside JAR...      prints the names and versions that the bill has for the libraries inside these jars.

Maven's plugin lists the jars. This adds what Maven does not see: libraries inside other jars, the page's, and the runtimes.
"""
import json
import pathlib
import re
import subprocess
import sys
import tarfile
import urllib.parse
import zipfile

TREE = pathlib.Path(__file__).resolve().parents[1]
PLUGIN = "org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeBom"


def of_maven():
    command = ["sh", "-c", '. setup/host.sh && panal_use_maven && exec mvn "$@"', "sh",
               "-B", "-q", "-pl", "program", "-DskipTests", "package", PLUGIN, "-DoutputFormat=json", "-DprojectType=application",
               "-DincludeProvidedScope=false", "-DincludeBomSerialNumber=false"]
    if subprocess.run(command, cwd=TREE, stdin=subprocess.DEVNULL, stdout=sys.stderr).returncode:
        sys.exit("bill: Maven could not list the libraries: see its messages above")
    return json.loads((TREE / "program/target/bom.json").read_text())


def component(purl, name, version, **more):
    return {"type": "library", "bom-ref": purl, "name": name, "version": version, "purl": purl} | more


def settings(text):
    return dict(re.findall(r'^(\w+)="?(.*?)"?\r?$', text, re.M))


def shaded_by_ratis(jar):
    """Returns the jar's declared dependencies whose group it has as a relocated package. gRPC and Protobuf leave no pom.properties."""
    prefix = "org/apache/ratis/thirdparty/"
    packages = {name.removeprefix(prefix).rpartition("/")[0].replace("/", ".") for name in jar.namelist() if name.startswith(prefix) and name.endswith(".class")}
    if not packages:
        return set()
    declared = re.findall(r" ([\w.-]+):([\w.-]+):(?:jar|bundle):(\S+)\s*$", jar.read("META-INF/DEPENDENCIES").decode(), re.M)
    return {(group, artifact, version) for group, artifact, version in declared if group in packages}


def inside_jars(jars):
    """Finds the libraries shaded into these jars, such as Netty in Ratis. Most libraries leave their pom.properties."""
    for path in jars:
        with zipfile.ZipFile(path) as jar:
            poms = [settings(jar.read(name).decode()) for name in jar.namelist() if re.fullmatch(r"META-INF/maven/.*/pom\.properties", name)]
            libraries = {(pom["groupId"], pom["artifactId"], pom["version"]) for pom in poms} | shaded_by_ratis(jar)
        for group, artifact, version in sorted(libraries):
            yield component(f"pkg:maven/{group}/{artifact}@{version}?type=jar", artifact, version, group=group, description=f"Inside {path.name}")


def of_page(built):
    """Reads the libraries that the page's build has bundled. `npm sbom` would add the bundler, and Debian's npm lacks that command."""
    found = re.findall(r"^={80}\n(\S+) (\S+) \((.*)\)$", (built / "page/licences.txt").read_text(), re.M)
    if not found:
        sys.exit(f"bill: {built}/page/licences.txt names no library: has clients/web/page/build.mjs changed its form?")
    return [component(f"pkg:npm/{urllib.parse.quote(name)}@{version}", name, version, licenses=[{"expression": licence}])
            for name, version, licence in found]


def runtime_in(path):
    with tarfile.open(path) as archive:
        version = settings(archive.extractfile("usr/lib/panal/runtime/release").read().decode())["JAVA_VERSION"]
    processor = path.removesuffix(".tar.gz").rpartition("_")[2]
    return component(f"pkg:generic/openjdk@{version}?arch={processor}", "openjdk", version, type="platform", description=f"Java runtime for {processor}",
                     cpe=f"cpe:2.3:a:oracle:openjdk:{version}:*:*:*:*:*:*:*", licenses=[{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}])


def main(built, archives):
    bill, jars = of_maven(), sorted((built / "lib").glob("*.jar"))
    program, components = bill["metadata"]["component"], bill["components"]
    # The plugin only warns if it cannot read the dependencies.
    files = {"-".join([component["name"], *re.findall(r"classifier=([^&]+)", component["purl"])]) + ".jar" for component in [program, *components]}
    if missing := {jar.name for jar in jars} - files:
        sys.exit(f"bill: Maven's list lacks {' '.join(sorted(missing))} of {built}/lib: run ./panal build, then try again")
    program["name"] = "panal"
    needs = next(dependency for dependency in bill["dependencies"] if dependency["ref"] == program["bom-ref"])["dependsOn"]
    known = {component["purl"].partition("?")[0] for component in [program, *components]}
    for component in [*inside_jars(jars), *of_page(built), *map(runtime_in, archives)]:
        if component["type"] == "platform" or component["purl"].partition("?")[0] not in known:
            known.add(component["purl"].partition("?")[0])
            components.append(component)
            needs.append(component["bom-ref"])
    # External references can reveal the build host's mirrors.
    for component in [program, *components]:
        component.pop("externalReferences", None)
    print(json.dumps(bill, indent=1))


if __name__ == "__main__":
    if sys.argv[1:2] == ["--inside"]:
        for library in inside_jars(map(pathlib.Path, sys.argv[2:])):
            print(library["name"], library["version"])
    else:
        main(pathlib.Path(sys.argv[1]), sys.argv[2:]) if sys.argv[1:] else sys.exit(__doc__)
