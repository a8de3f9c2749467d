#!/usr/bin/env python3
"""Measures routes on five machines, beside Traefik as a service of the same swarm.

    speed    requests for each second of the proxy's CPU time, and its resident memory: TLS, HTTP/1.1, kept connections, 4 kB
    cost     the rate of one route, the daemon's part of the CPU time at that rate, and an idle node; run it on two commits
    guards   needs --traefik: whether both answer alike for the same labels; speed behind a bcrypt password; other clients during a flood
    events   failed POST requests during an update, a rollback, a drain, a new route, a renewal and restarts of daemons
    routes   from a new service's first ready task until all nodes answer for it, alone and among --routes others

Needs root, a built tree, the docker client, wrk and haproxy, which is also the application. Takes about five minutes.
"""
import argparse, datetime, http.client, json, os, re, shutil, signal, socket, ssl, statistics, subprocess, tempfile, time

from managers import PROGRAM

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--traefik", metavar="PROGRAM", help="Traefik's program; without it, only Panal is measured")
arguments.add_argument("--only", default="speed,events,routes")
arguments.add_argument("--routes", type=int, default=1000)
options = arguments.parse_args()
STORAGE, NODES = "/var/lib/panal-bench-https", [f"https-{number}" for number in range(1, 6)]
TRAEFIK_PORT = 8443
work = tempfile.mkdtemp(prefix="https-")
address = {}


def run(*words, **more):
    done = subprocess.run(words, capture_output=True, text=True, **more)
    assert done.returncode == 0, f"{words}: {done.stderr}"
    return done.stdout.strip()


def machine(*words):
    return run(f"{PROGRAM}/panal", "machine", "-s", STORAGE, *words)


def reach(node):
    return dict(os.environ, DOCKER_HOST=f"tcp://{address[node]}:2376", DOCKER_TLS_VERIFY="1", DOCKER_CERT_PATH=f"{STORAGE}/machines/{node}")


def docker(line, node=NODES[0]):
    return run("docker", *line.split(), env=reach(node))


def until(condition, pause=0.2):
    end = time.time() + 60
    while not condition():
        assert time.time() < end, "waited a minute in vain"
        time.sleep(pause)


def create(name, more):
    docker(f"service create -d --no-resolve-image --name {name} --mount type=bind,src=/usr,dst=/usr,ro {more} web /usr/sbin/haproxy -W -f /web.cfg")


def status(node, host, port=443):
    try:
        with ssl._create_unverified_context().wrap_socket(socket.create_connection((address[node], port), 5), server_hostname=host) as connection:
            connection.sendall(f"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
            return connection.recv(12)[9:].decode()
    except OSError:
        return ""


def wrk(node, port, *words, host="web.test"):
    """wrk takes the name for TLS from the address, so it gets a hosts file of its own."""
    with open(f"{work}/hosts-{node}", "w") as hosts:
        hosts.write(f"{address[node]} {host}\n")
    return subprocess.Popen(["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec wrk "$@"', hosts.name, "-t1", "--timeout", "30s", *words,
                             f"https://{host}:{port}/"], stdout=subprocess.PIPE, text=True)


def counted(load):
    output = load.communicate()[0]
    failed = sum(int(number) for number in re.findall(r"(?:connect|read|write|timeout|responses:) (\d+)", output))
    return int(re.search(r"(\d+) requests in", output)[1]), failed


def usage(node, pattern):
    """Processor seconds and resident megabytes of the processes that match."""
    lines = machine("ssh", node, f"for process in $(pgrep -f '{pattern}'); do cat /proc/$process/stat; done").splitlines()
    stats = [line.rsplit(")", 1)[1].split() for line in lines]
    return (sum(int(stat[11]) + int(stat[12]) for stat in stats) / os.sysconf("SC_CLK_TCK"),
            sum(int(stat[21]) for stat in stats) * os.sysconf("SC_PAGESIZE") / 2**20)


# cat writes the access log.
PROXIES = {"Panal": (443, "[-]db -f /run/panal/https|^cat /proc/")}


def start_traefik():
    if options.traefik and "Traefik" not in PROXIES:
        docker(f"service create -d --no-resolve-image --name traefik --constraint node.hostname=={NODES[0]} --network proxy --mount type=bind,src=/usr,dst=/usr,ro "
               f"-p mode=host,target={TRAEFIK_PORT},published={TRAEFIK_PORT} --mount type=bind,src=/run/panal/docker.sock,dst=/var/run/docker.sock "
               f"web /traefik --providers.swarm --providers.swarm.exposedbydefault=false --providers.swarm.network=proxy --entrypoints.websecure.address=:{TRAEFIK_PORT}")
        until(lambda: status(NODES[0], "web.test", TRAEFIK_PORT) == "200")
        PROXIES["Traefik"] = (TRAEFIK_PORT, "^/traefik")


def speed(host="web.test", *words):
    start_traefik()
    rates = {name: [] for name in PROXIES}
    for _ in range(3):
        for name, (port, pattern) in PROXIES.items():
            before = usage(NODES[0], pattern)[0]
            requests, failed = counted(wrk(NODES[0], port, "-c8", "-d4s", *words, host=host))
            assert not failed, f"{failed} requests to {name} failed"
            rates[name].append(requests / (usage(NODES[0], pattern)[0] - before))
    for name, (_, pattern) in PROXIES.items():
        print(f"{host}, {name}: {statistics.median(rates[name]):.0f} requests for each processor second ({', '.join(f'{rate:.0f}' for rate in rates[name])}), "
              f"{usage(NODES[0], pattern)[1]:.0f} MB", flush=True)


def cost():
    node, daemon = NODES[-1], "^[^ ]*java .*Main daemon"
    counted(wrk(node, 443, "-c8", "-d10s"))
    before = usage(node, daemon)[0]
    rates = [counted(wrk(node, 443, "-c8", "-d5s"))[0] / 5 for _ in range(4)]
    used = usage(node, daemon)[0] - before
    print(f"{statistics.median(rates):.0f} requests a second; the daemon takes {1e6 * used / 5 / sum(rates):.2f} µs for each, "
          f"{used / 20 / os.cpu_count():.1%} of the processors", flush=True)
    time.sleep(5)
    before = sum(usage(worker, daemon)[0] for worker in NODES[1:])
    time.sleep(30)
    print(f"an idle worker's daemon: {1000 * (sum(usage(worker, daemon)[0] for worker in NODES[1:]) - before) / 30 / len(NODES[1:]):.1f} ms a second", flush=True)


# By the first label of a host: a middleware's options, and curl's words for each request.
SAMPLES = {
    "users": ("basicauth.users=USERS basicauth.headerfield=X-User basicauth.removeheader=true", ["/", "/ -u ana:wrong", "/ -u ana:secret -H X-User:eve"]),
    "auth": ("forwardauth.address=http://samples:8080/auth forwardauth.authresponseheaders=X-User", ["/a?b", "/a -d x", "/a -b in=1 -H X-User:eve"]),
    "inside": ("ipallowlist.sourcerange=192.168.162.0/24", ["/"]),
    "outside": ("ipallowlist.sourcerange=192.0.2.0/24", ["/", "/ -H X-Forwarded-For:192.0.2.1"]),
    "rate": ("ratelimit.average=1 ratelimit.period=1h ratelimit.burst=2", ["/", "/", "/"]),
    "strip": ("stripprefix.prefixes=/api,/v1", ["/api", "/api/a%2Fb?c", "/apix", "/api//x", "/v1/", "/other"]),
    "headers": ("headers.stsseconds=9 headers.stspreload=true headers.framedeny=true headers.contenttypenosniff=true headers.browserxssfilter=true "
                "headers.referrerpolicy=origin headers.customrequestheaders.X-User=100% headers.customresponseheaders.X-Old=", ["/"]),
    "gzip": ("compress=true", ["/ -H Accept-Encoding:gzip", "/"]),
    "www": (r"redirectregex.regex=^https://www\.test/(.*) redirectregex.replacement=https://web.test/${1} redirectregex.permanent=true", ["/a?b", "/a -d x"]),
    "paths": ("redirectscheme.scheme=https", ["/one", "/one/", "/two", "/twofold", "/three", "/three/x"]),
}
SEEN = "%[pathq]" + "".join(f",%[req.fhdr({name})]" for name in ["host", "authorization", "x-user", "x-real-ip", *(f"x-forwarded-{part}" for part in ("for", "host", "port", "proto", "prefix"))])
OWN_HEADERS = ("date", "content-length", "transfer-encoding", "content-type", "retry-after", "x-retry-in", "vary")


def answer(host, words, port):
    """Status and headers. The application tells in one of them what it has got."""
    path, *more = words.split()
    head = run("curl", "-sSk", "--http1.1", "--path-as-is", "-o/dev/null", "-D-", "--connect-to", f"::{address[NODES[0]]}:{port}", f"https://{host}.test{path}", *more).splitlines()
    code, headers = head[0].split()[1], [line.partition(":") for line in head[1:]]
    return [code, *sorted(f"{name.lower()}:{value}" for name, _, value in headers if name.lower() not in OWN_HEADERS and code != "404")]


def guards():
    labels = ["enable=1", "http.services.samples.loadbalancer.server.port=8080"]
    for name, (middleware, _) in SAMPLES.items():
        paths = "&&(Path(`/one`)||PathPrefix(`/two`)||PathPrefix(`/three/`))" * (name == "paths")
        labels += [f"http.routers.{name}.{option}" for option in (f"rule=Host(`{name}.test`){paths}", "tls=true", f"middlewares={name}")]
        labels += [f"http.middlewares.{name}.{option}" for option in middleware.replace("USERS", run("htpasswd", "-nbB", "ana", "secret")).split()]
    run(f"{PROGRAM}/panal", "route", "settings", "--traefik-labels", "--traefik-entrypoints", "websecure", env=reach(NODES[0]))
    create("samples", "--network proxy" + "".join(f" -l traefik.{label}" for label in labels))
    start_traefik()
    until(lambda: status(NODES[0], "inside.test") == "200")
    until(lambda: status(NODES[0], "inside.test", TRAEFIK_PORT) == "200")
    pairs = [(name, words, answer(name, words, 443), answer(name, words, TRAEFIK_PORT)) for name, (_, requests) in SAMPLES.items() for words in requests]
    for name, words, own, other in pairs:
        print(f"{name} {words}: " + (own[0] if own == other else f"DIFFERS\n  Panal   {own}\n  Traefik {other}"))
    print(f"{sum(own == other for *_, own, other in pairs)} of {len(pairs)} answers are alike", flush=True)
    speed("users.test", "-H", "Authorization: Basic YW5hOnNlY3JldA==")
    docker("service update -d --no-resolve-image --label-add traefik.http.middlewares.users.basicauth.users=%s samples" % run("htpasswd", "-nbBC10", "ana", "other"))
    until(lambda: all("200" in answer("users", "/ -u ana:other", port)[0] for port in (443, TRAEFIK_PORT)))
    print("with a cost of 10:")
    speed("users.test", "-H", "Authorization: Basic YW5hOm90aGVy")
    flood, others = wrk(NODES[0], 443, "-c1500", "-d15s"), []
    while flood.poll() is None:
        others += machine("ssh", NODES[1], f"curl -sk -m 20 --http1.1 -H Connection:close --connect-to ::{address[NODES[0]]}: -o /dev/null -w '%{{http_code}} ' 'https://web.test/[1-20]' || :").split()
    requests = counted(flood)[0]
    assert requests, "the flood has sent nothing"
    print(f"while one host wants 1500 connections and sends {requests} requests, another gets {others.count('200')} of its {len(others)} answers", flush=True)


def events():
    with open(f"{work}/post.lua", "w") as script:
        script.write('wrk.method = "POST"\nwrk.body = "order"\nfunction delay() return 2 end\n')
    loads = [wrk(node, 443, "-c3", "-d1h", "-s", script.name) for node in NODES]
    state = lambda: docker("service inspect -f {{.UpdateStatus.State}} web") if "UpdateStatus" in docker("service inspect web") else ""
    running = lambda: [line.split("=")[0] for line in docker("service ps --format {{.Node}}={{.CurrentState}} web").splitlines() if "=Running" in line]
    try:
        docker("service update -d --no-resolve-image --env-add NEW=1 web")
        until(lambda: state() == "completed", 1)
        docker("service rollback -d web")
        until(lambda: state() == "rollback_completed", 1)
        drained = running()[0]
        docker(f"node update --availability drain {drained}")
        until(lambda: drained not in (now := running()) and len(now) == 3, 1)
        docker(f"node update --availability active {drained}")
        create("more", "-l io.panal.https=more.test:8080")
        until(lambda: all(status(node, "more.test") == "200" for node in NODES))
        run(f"{PROGRAM}/panal", "route", "renew", "web.test", env=reach(NODES[0]))
        for node in NODES:
            previous = machine("ssh", node, "pgrep -o -x java")
            machine("ssh", node, f"kill {previous}")
            until(lambda: machine("ssh", node, "pgrep -o -x java || :") not in ("", previous), 1)
            until(lambda: subprocess.run(["docker", "node", "ls"], env=reach(NODES[0]), capture_output=True).returncode == 0, 1)
    finally:
        for load in loads:
            load.send_signal(signal.SIGINT)
    requests, failed = map(sum, zip(*map(counted, loads)))
    print(f"events: {failed} failed of {requests}", flush=True)


def delays(prefix):
    found = []
    for number in range(5):
        name = f"{prefix}{number}"
        create(name, f"-l io.panal.https={name}.test:8080")
        for node in NODES:
            until(lambda: status(node, f"{name}.test") == "200", 0.03)
        answered = time.time()
        ready = json.loads(docker("inspect " + docker(f"service ps -q {name}")))[0]["Status"]["Timestamp"]
        found.append(answered - datetime.datetime.fromisoformat(ready).timestamp())
    return f"{statistics.median(found):.2f} s, slowest {max(found):.2f} s"


def routes():
    print("a new route:", delays("few"), flush=True)
    context = ssl._create_unverified_context(certfile=f"{STORAGE}/machines/{NODES[0]}/cert.pem", keyfile=f"{STORAGE}/machines/{NODES[0]}/key.pem")
    engine, began = http.client.HTTPSConnection(address[NODES[0]], 2376, context=context), time.time()
    for number in range(options.routes):
        engine.request("POST", "/services/create", json.dumps({
            "Name": f"s{number}", "Labels": {"io.panal.https": f"s{number}.test:80"}, "Mode": {"Replicated": {"Replicas": 0}},
            "TaskTemplate": {"ContainerSpec": {"Image": "web"}}}), {"Content-Type": "application/json"})
        response = engine.getresponse()
        assert response.status == 201, response.read()
        response.read()
    until(lambda: all(status(node, f"s{options.routes - 1}.test") == "503" for node in NODES))
    print(f"{options.routes} services with a route each: {time.time() - began:.0f} s; HAProxy {usage(NODES[-1], PROXIES['Panal'][1])[1]:.0f} MB", flush=True)
    print("a new route among them:", delays("many"), flush=True)


try:
    os.makedirs(f"{work}/root")
    for name in ("lib", "lib64"):
        os.symlink(f"usr/{name}", f"{work}/root/{name}")
    with open(f"{work}/root/web.cfg", "w") as web:
        web.write("global\n maxconn 500\n nbthread 1\nfrontend web\n mode http\n timeout client 1m\n option http-buffer-request\n bind :8080\n"
                  " http-request return status 202 hdr x-user ana if { path /auth } { req.cook(in) -m found }\n"
                  " http-request return status 302 hdr location https://login.test/%[hdr(x-forwarded-method)]/%[hdr(x-forwarded-host)]%[hdr(x-forwarded-uri)] if { path /auth }\n"
                  f" http-request return status 200 content-type text/plain string {'x' * 4096} hdr x-old 1 hdr x-got {SEEN} unless {{ hdr(host) -m beg web.test }}\n"
                  f" http-request return status 200 content-type text/plain string {'x' * 4096}\n")
    if options.traefik:
        shutil.copy(options.traefik, f"{work}/root/traefik")
    run("tar", "-C", f"{work}/root", "-cf", f"{work}/web.tar", ".")
    machine("create", "--cidr", "192.168.162.1/24", *NODES)
    address.update({node: machine("ip", node) for node in NODES})
    docker(f"swarm init --advertise-addr {address[NODES[0]]}")
    token = docker("swarm join-token -q worker")
    for node in NODES[1:]:
        docker(f"swarm join --token {token} {address[NODES[0]]}:2377", node)
    docker(f"import {work}/web.tar web")
    docker("network create -d overlay proxy")
    create("web", "--replicas 3 --network proxy -l io.panal.https=web.test:8080 -l traefik.enable=true -l traefik.http.routers.web.rule=Host(`web.test`) "
                  "-l traefik.http.routers.web.tls=true -l traefik.http.services.web.loadbalancer.server.port=8080")
    until(lambda: docker("service ls --format {{.Replicas}}") == "3/3" and all(status(node, "web.test") == "200" for node in NODES))
    # So that every node has the image before a route is timed.
    create("everywhere", "--mode global")
    until(lambda: docker("service ls -f name=everywhere --format {{.Replicas}}") == "5/5", 1)
    docker("service rm everywhere")
    for step in options.only.split(","):
        {"speed": speed, "cost": cost, "guards": guards, "events": events, "routes": routes}[step]()
except AssertionError:
    print(docker("service ls"), run(f"{PROGRAM}/panal", "route", "ls", env=reach(NODES[0])), machine("ssh", NODES[0], "tail -n 20 /var/log/panal.log"), sep="\n")
    raise
finally:
    machine("rm", "-f", "-y", *NODES)
    shutil.rmtree(work)
