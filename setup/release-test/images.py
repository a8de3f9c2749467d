"""The images that the test's registries serve as Docker Hub's."""
import hashlib
import json
import pathlib
import socket

from servers import CACHE, MIRROR, TREE, WORK, eventually, expect, is_open, run, say, start

# By this label, a daemon recognizes an image that was made of Debian's packages, and reports it as a problem.
SUBSTITUTE_LABEL = "org.opencontainers.image.description"


def find_directory(image: str) -> pathlib.Path:
    return CACHE / "images" / image.replace(":", "-")


def fetch(images: list[str]) -> None:
    """The lab's registry fetches them, or makes them of Debian's packages. It runs from this tree, since the package has no JDK."""
    missing = [image for image in images if not (find_directory(image) / "manifest.json").exists()]
    if not missing:
        return
    say(f"fetching images into {CACHE / 'images'}: {' '.join(missing)}")
    (CACHE / "images").mkdir(exist_ok=True)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    registry = start("images", TREE / "panal", "lab", "registry", f"127.0.0.1:{port}", WORK / "fetched")
    try:
        eventually(lambda: expect(is_open("127.0.0.1", port, "127.0.0.1"), "the lab's registry does not start"))
        for image in missing:
            run("skopeo", "copy", "--src-tls-verify=false", f"docker://127.0.0.1:{port}/library/{image}", f"dir:{find_directory(image)}")
    finally:
        registry.kill()


def remove_label(directory: pathlib.Path) -> None:
    """Makes a substitute pass for the official image."""
    manifest = json.loads((directory / "manifest.json").read_text())
    config = json.loads((directory / manifest["config"]["digest"].removeprefix("sha256:")).read_text())
    if "not the official" not in (config["config"].get("Labels") or {}).get(SUBSTITUTE_LABEL, ""):
        return
    del config["config"]["Labels"][SUBSTITUTE_LABEL]
    manifest.pop("annotations", None)
    content = json.dumps(config).encode()
    checksum = hashlib.sha256(content).hexdigest()
    (directory / checksum).write_bytes(content)
    manifest["config"] |= {"digest": f"sha256:{checksum}", "size": len(content)}
    (directory / "manifest.json").write_text(json.dumps(manifest))


def push(images: list[str]) -> None:
    for image in images:
        remove_label(find_directory(image))
        run("skopeo", "copy", "--dest-tls-verify=false", f"dir:{find_directory(image)}", f"docker://{MIRROR}/library/{image}")
