#!/usr/bin/env python3
"""setup/kernel_test.py NAME   runs this tree's `panal selftest` on a kernel of setup/kernel.sh, in a virtual machine. As root."""
import json
import pathlib
import subprocess
import sys

SETUP = pathlib.Path(__file__).resolve().parent
ARGUMENTS = ["selftest", "--format", "json", "--timeout", "5m"]


class SelfTestError(Exception):
    pass


def validate(output, **expected):
    """Returns the self-test's report, if it has the expected fields, and each of its checks has run and passed."""
    try:
        report = json.loads(output)
    except ValueError as error:
        raise SelfTestError(f"the self-test has printed no report: {output}") from error
    errors = [f"{check['Name']} {check['Status']}: {check['Detail']}" for check in report["Checks"] if check["Status"] != "ok"]
    errors += [f"{name} is {report[name]}, not {value}" for name, value in {"Passed": True, **expected}.items() if str(report[name]) != str(value)]
    if errors or not report["Checks"]:
        raise SelfTestError("\n".join([f"the self-test on Linux {report['Kernel']} has not passed:", *errors, *report["Log"]]))
    return report


def run_in_machine(name, arm64_root=None):
    """Returns a line that says what has passed. With `arm64_root`, it tests the Panal that is installed there."""
    kernel = pathlib.Path(subprocess.check_output([SETUP / "kernel.sh", name, "arm64" if arm64_root else "amd64"], text=True).strip())
    release, version = ((kernel / file).read_text().strip() for file in ("release", "version"))
    program = ["--arm64", arm64_root, "panal"] if arm64_root else ["./panal"]
    machine = subprocess.run([SETUP / "vm.sh", "--kernel", name, *program, *ARGUMENTS, "--directory", "/tmp"], stdout=subprocess.PIPE, text=True)
    report = validate(machine.stdout, Kernel=release, CgroupVersion=2)
    if machine.returncode:
        raise SelfTestError(f"the self-test has passed, but ended with status {machine.returncode}")
    return f"{len(report['Checks'])} checks on Linux {release} ({version})"


if __name__ == "__main__":
    try:
        print(run_in_machine(sys.argv[1]) if len(sys.argv) == 2 else sys.exit(__doc__))
    except (SelfTestError, subprocess.CalledProcessError) as failure:
        sys.exit(str(failure))
