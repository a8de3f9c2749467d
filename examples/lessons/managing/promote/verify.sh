#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

nodes=$(docker node ls --format '{{.Hostname}} {{.ManagerStatus}}')
echo "$nodes" | grep -qE '^worker2 (Leader|Reachable)' ||
    say "worker2 is not a manager yet." "worker2 todavía no es manager."
echo "$nodes" | grep -qE '^manager3 +[A-Z]' &&
    say "manager3 still is a manager." "manager3 todavía es manager."
true
