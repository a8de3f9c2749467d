#!/usr/bin/env python3
"""Measures scaling and sleep of nginx on three managers.

    wake     from a request to a sleeping service until its answer; with --docker, beside `docker run -d` until its first answer
    load     wrk's load grows tenfold and falls again: seconds until the tasks run, and failed requests. --chart draws the run
    rounds   failed requests in --rounds of sleeping and waking; the leader is killed in some of them
    sleepers what --sleepers services that sleep add to the CPU time of each manager

Needs root, a built tree, the docker client and wrk. Takes about ten minutes.
"""
import argparse, concurrent.futures, json, os, random, re, shutil, socket, ssl, statistics, subprocess, sys, tempfile, time

from managers import PROGRAM

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--docker", metavar="DIR", help="DIR/bin has Docker's programs")
arguments.add_argument("--only", default="wake,load,rounds,sleepers")
arguments.add_argument("--rounds", type=int, default=100)
arguments.add_argument("--sleepers", type=int, default=500)
arguments.add_argument("--chart", metavar="FILE.svg")
options = arguments.parse_args()
STORAGE = "/var/lib/panal-bench-scaling"
ADDRESSES = {f"scaling-{number}": f"192.168.158.{99 + number}" for number in (1, 2, 3)}
NODES = list(ADDRESSES)
# Like an application that waits for its database, /slow keeps a request open without using the processor.
SITE = 'server { listen 80; location / { return 200 "ok"; } location /slow { limit_rate 150; return 200 "ok"; } }'
DOCKER_RUN = """
import http.client, subprocess, time
began = time.time()
subprocess.run("docker run -d --name web -p 8080:80 nginx".split(), check=True, stdout=subprocess.DEVNULL)
while time.time() < began + 30:
    try:
        connection = http.client.HTTPConnection("127.0.0.1", 8080, timeout=5)
        connection.request("GET", "/")
        connection.getresponse()
        print(time.time() - began)
        break
    except OSError:
        time.sleep(0.005)
subprocess.run("docker rm -f web".split(), check=True, stdout=subprocess.DEVNULL)
"""
work = tempfile.mkdtemp(prefix="scaling-")
tls = ssl._create_unverified_context()


def run(*words, **more):
    done = subprocess.run(words, capture_output=True, text=True, **more)
    assert done.returncode == 0, f"{words}: {done.stderr}"
    return done.stdout.strip()


def machine(*words):
    return run(f"{PROGRAM}/panal", "machine", "-s", STORAGE, *words)


def docker(line, node=NODES[0], **more):
    return run("docker", *line.split(), **more,
               env=dict(os.environ, DOCKER_HOST=f"tcp://{ADDRESSES[node]}:2376", DOCKER_TLS_VERIFY="1", DOCKER_CERT_PATH=f"{STORAGE}/machines/{node}"))


def until(condition, seconds=120):
    end = time.time() + seconds
    while True:
        try:
            assert condition(), f"waited {seconds} s in vain"
            return
        except AssertionError:
            if time.time() > end:
                raise
        time.sleep(0.2)


def create(name, scale, more=""):
    docker(f"service create -d --no-resolve-image --name {name} --config src=site,target=/etc/nginx/conf.d/default.conf -l io.panal.https={name}.test:80 "
           f"{''.join(f'-l io.panal.scale.{label} ' for label in scale.split())} {more} {image}")


def replicas(name):
    return docker(f"service ls -f name={name} --format {{{{.Replicas}}}}")


def ask(node, name):
    """A POST, which no proxy repeats. Returns the status or the failure."""
    try:
        with tls.wrap_socket(socket.create_connection((ADDRESSES[node], 443), 70), server_hostname=f"{name}.test") as connection:
            connection.sendall(f"POST / HTTP/1.1\r\nHost: {name}.test\r\nContent-Length: 0\r\n\r\n".encode())
            return connection.recv(12)[9:].decode()
    except OSError as failure:
        return str(failure)


def wake():
    create("lazy", "min=0 max=1 idle=1s")
    until(lambda: all(ask(node, "lazy") == "200" for node in NODES))
    env = dict(os.environ, PATH=f"{options.docker}/bin:/usr/sbin:{os.environ['PATH']}", DOCKER_HOST=f"unix://{work}/sock")
    rival = options.docker and subprocess.Popen(
        ["unshare", "-nm", "sh", "-c", f"ip link set lo up; exec dockerd -H $DOCKER_HOST --data-root {work}/data --exec-root {work}/exec --pidfile {work}/pid"],
        env=env, stderr=subprocess.DEVNULL)
    times = {"Panal": [], "Docker": []}
    try:
        if rival:
            docker(f"save -o {work}/nginx.tar nginx")
            until(lambda: run("docker", "load", "-i", f"{work}/nginx.tar", env=env))
        for number in range(15):
            until(lambda: not docker("service ps -q lazy"))
            time.sleep(0.5)
            if rival:
                times["Docker"].append(float(run("nsenter", "-n", "-t", str(rival.pid), sys.executable, "-c", DOCKER_RUN, env=env)))
            began = time.time()
            assert ask(NODES[number % 3], "lazy") == "200"
            times["Panal"].append(time.time() - began)
    finally:
        if rival:
            rival.terminate()
            rival.wait()
    for name, all_times in times.items():
        if all_times:
            print(f"first answer, {name}: median {statistics.median(all_times):.3f} s, from {min(all_times):.3f} to {max(all_times):.3f}", flush=True)


def load():
    create("shop", "min=0 max=12 requests=20 cooldown=15s idle=15s")
    until(lambda: ask(NODES[1], "shop") == "200")
    with open(f"{work}/hosts", "w") as hosts:
        hosts.write(f"{ADDRESSES[NODES[1]]} shop.test\n")
    # When each wrk begins, how long it runs, and its connections.
    plan = [(0, 80, 20), (15, 25, 140), (15, 65, 40)]
    loads = [subprocess.Popen(["unshare", "-m", "sh", "-c", f"mount --bind {hosts.name} /etc/hosts; sleep {at}; exec wrk -t1 -c{count} -d{seconds} --timeout 30s https://shop.test/slow"],
                              stdout=subprocess.PIPE, text=True) for at, seconds, count in plan]
    began, points = time.time(), []
    while time.time() < began + 110:
        tasks, now = int(replicas("shop").split("/")[0]), time.time() - began
        points.append((now, sum(count for at, seconds, count in plan if at <= now < at + seconds), tasks))
        time.sleep(0.3)
    output = "".join(load.communicate()[0] for load in loads)
    total = lambda pattern: sum(map(int, re.findall(pattern, output)))
    print("tenfold load: 10 tasks ran after %.1f s; %d of %d requests failed" % (
        next(now for now, _, tasks in points if tasks >= 10) - 15, total(r"(?:connect|read|write|timeout|responses:) (\d+)"), total(r"(\d+) requests in")))
    print(machine("ssh", NODES[0], "panal service why shop"), flush=True)
    if options.chart:
        draw(points)


def draw(points):
    def path(column, unit):
        steps = [point for previous, point in zip([None, *points], points) if not previous or previous[column] != point[column]]
        return "M50 240" + "".join(f"H{50 + 6 * point[0]:.0f}V{240 - 20 * point[column] / unit:.0f}" for point in steps) + "H710"

    with open(options.chart, "w") as chart:
        print('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 760 270" font-family="sans-serif" font-size="13"><rect width="760" height="270" fill="white"/>',
              f'<path d="{path(1, 20)}" fill="#cfe0f5"/>',
              *(f'<path d="M50 {240 - 20 * tasks}H710" stroke="#0002"/><text x="42" y="{244 - 20 * tasks}" text-anchor="end" fill="#25a">{20 * tasks}</text>'
                f'<text x="718" y="{244 - 20 * tasks}" fill="#b50">{tasks}</text>' for tasks in range(0, 11, 2)),
              *(f'<text x="{50 + 6 * second}" y="260" text-anchor="middle">{second} s</text>' for second in range(0, 111, 10)),
              f'<path d="{path(2, 1)}" fill="none" stroke="#b50" stroke-width="2.5"/>',
              '<text x="18" y="20" fill="#25a">connections of wrk</text><text x="735" y="20" text-anchor="end" fill="#b50">running tasks</text></svg>', sep="\n", file=chart)


def rounds():
    create("nap", "min=0 max=1 idle=1s")
    until(lambda: all(ask(node, "nap") == "200" for node in NODES))
    responses, kills = [], 0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for number in range(options.rounds):
            until(lambda: replicas("nap").endswith("/0"))
            # Some requests come while the last task still stops.
            time.sleep(random.choice([0, 0.2, 0.6]))
            if number % 25 == 12:
                leader = re.search(r"(\S+)=Leader", docker("node ls --format {{.Hostname}}={{.ManagerStatus}}"))[1]
                machine("ssh", leader, "pkill -9 -f [i]o.panal.program.Main")
                kills += 1
            responses += pool.map(lambda node: ask(node, "nap"), NODES)
    failed = [response for response in responses if response != "200"]
    print(f"{options.rounds} rounds with {kills} killed leaders: {len(failed)} of {len(responses)} requests failed", *failed, flush=True)


def sleepers():
    def percent():
        ticks = lambda: [sum(map(int, machine("ssh", node, "for each in $(pgrep -f '[i]o.panal.program.Main|[h]aproxy'); do cut -d' ' -f14,15 /proc/$each/stat; done").split()))
                         for node in NODES]
        time.sleep(20)
        before = ticks()
        time.sleep(60)
        return ", ".join("%.2f" % (100 * (after - previous) / os.sysconf("SC_CLK_TCK") / 60) for previous, after in zip(before, ticks()))

    create("s0", "min=0 max=3 requests=20", "--replicas 0")
    print("% of a core for each manager's daemon and HAProxy, with few sleepers:", percent(), flush=True)
    for number in range(1, options.sleepers):
        create(f"s{number}", "min=0 max=3 requests=20", "--replicas 0")
    until(lambda: "getting" not in machine("ssh", NODES[0], "panal route ls"))
    print(f"with {options.sleepers}:", percent())
    began = time.time()
    print(f"one of them answers {ask(NODES[1], 's1')} after {time.time() - began:.2f} s", flush=True)


try:
    machine("create", "--cidr", "192.168.158.1/24", *NODES)
    docker(f"swarm init --advertise-addr {ADDRESSES[NODES[0]]}")
    for node in NODES[1:]:
        docker(f"swarm join --token {docker('swarm join-token -q manager')} {ADDRESSES[NODES[0]]}:2377", node)
    docker("pull nginx")
    image = json.loads(docker("image inspect nginx"))[0]["RepoDigests"][0]
    docker("config create site -", input=SITE)
    # So that every node has the image before anything is timed.
    docker(f"service create -d --no-resolve-image --name everywhere --mode global {image}")
    until(lambda: replicas("everywhere") == "3/3")
    docker("service rm everywhere")
    for step in options.only.split(","):
        {"wake": wake, "load": load, "rounds": rounds, "sleepers": sleepers}[step]()
finally:
    machine("rm", "-f", "-y", *NODES)
    shutil.rmtree(work, ignore_errors=True)
