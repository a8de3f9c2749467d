#!/usr/bin/env bash
# What the leader's turns and a manager's lists cost in CPU time, alone with their state: no log, no links, no nodes.
#   bench/turn.sh place NODES TASKS [SERVICES]          all tasks of new services placed
#   bench/turn.sh more NODES SERVICES TASKS_OF_EACH     heap of a running task, one service more
#   bench/turn.sh waiting NODES SERVICES TASKS_OF_EACH  one service more while those find no node or address
#   bench/turn.sh network NODES SERVICES TASKS_OF_EACH  one service more on their network, with the orders of all nodes
#   bench/turn.sh steps NODES TASKS                     one step of an update, of a global service's update, of a job
#   bench/turn.sh features NODES FEW MANY               a service's life with each feature at two sizes; ONLY=REGEX, ROUNDS=N
#   bench/turn.sh lists NODES SERVICES TASKS_OF_EACH    service ls, and service ps of one
#   bench/turn.sh what-if NODES SERVICES TASKS_OF_EACH  node what-if of one node beside service ls, and of all nodes
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
program=${PANAL_PROGRAM:-$here/../program/target/panal}
jdk=$(cat "$program/jdk")/bin
sources=$here/java/src/main/java
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
path="$work:$program/lib/*"
: "${1:?place, more, waiting, network, steps, features, lists or what-if}"
"$jdk/javac" -implicit:class -d "$work" -cp "$path" -sourcepath "$sources" "$sources/io/panal/bench/Turns.java"
# Java runs as in the manager of a large swarm (docs/reference/nodes.md).
"$jdk/java" -Donly="${ONLY:-.*}" -Drounds="${ROUNDS:-1}" -Xms"${HEAP:-4g}" -Xmx"${HEAP:-4g}" -Xmn512m -XX:+UseG1GC -XX:+UseTransparentHugePages -XX:+UseCompactObjectHeaders -cp "$path" io.panal.bench.Turns "$@"
