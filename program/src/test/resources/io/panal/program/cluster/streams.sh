# Functions and variables for the scripts of StreamsIT, which sets these:
#   WORK  directory of all scripts           OWN   directory of this script
#   PACE  quick, slow, gone or stalled       HOST  where the containers run
export LC_ALL=C DOCKER_BUILDKIT=0 DOCKER_CONFIG=$WORK/no-docker-config
ID=${OWN##*/}
DATA=$WORK/root/data
SILENT=$WORK/silent
[ ! -e "$WORK/on-$HOST" ] || read -r SERVICE TASK <"$WORK/on-$HOST"
ONCE="--rm --network none --log-driver none"

# The client whose status counts.
tested() {
    docker "$@"
    local status=$?
    echo $status >"$OWN/status"
    return $status
}

# Passes its input on, as the reader or writer at the client's other end.
pace() {
    case $PACE in
    quick) cat ;;
    slow) while dd bs=4M count=1 iflag=fullblock 2>&1 >&3 | grep -q '^1+0 records in'; do sleep 0.05; done 3>&1 ;;
    gone) head -c 1000000 ;;
    stalled)
        { dd bs=1M count=1 iflag=fullblock 2>&1 >&3 | grep -q '^1+0 records out'; } 3>&1 || return
        touch "$OWN/stalled"
        until [ -e "$OWN/proceed" ] || [ ! -e "$OWN" ]; do sleep 0.5; done
        cat
        ;;
    esac
}

# The data is text, because logs keep nothing else.
make_files() {
    mkdir -p "$WORK"/root/{bin,tmp}
    cp /bin/busybox "$WORK/root/bin"
    for name in sh cat stty sleep touch mkdir md5sum rm cp true seq; do ln -s busybox "$WORK/root/bin/$name"; done
    head -c 37500000 /dev/urandom | base64 -w 9999 >"$DATA"
    mkfifo "$SILENT"
    printf 'FROM streams\nCOPY data /tmp/data\n' >"$WORK/Dockerfile"
    tar -cf "$WORK/context.tar" -C "$WORK" Dockerfile -C root data
    head -c 750000 /dev/urandom | base64 -w 50000 | awk '{printf "large.%02d=%s\n", NR, $0}' >"$WORK/labels"
}

import_image() {
    tar -c -C "$WORK/root" . | docker import - streams
}

# An image for each pace, with a layer that no daemon has.
make_archives() {
    for name in quick slow; do
        tar -c -C "$WORK/root" --mtime=@${#name} --transform 's,^data,tmp/data,' bin data | docker import - $name
        docker save -o "$WORK/$name.tar" $name
        docker rmi $name
    done
    ln -s quick.tar "$WORK/gone.tar"
    ln -s quick.tar "$WORK/stalled.tar"
}

# Starts a service with one task on HOST, and prints the id of the task's container.
task() {
    local name=$1 where=node.hostname==$HOST container
    [ "$HOST" != alone ] || where=node.role==manager
    docker service create --detach --name "$name" --constraint $where --restart-condition none --network host \
        --no-resolve-image streams sh -c "$2" >/dev/null || return
    until [[ $container = running\ * ]]; do
        sleep 0.1
        container=$(docker service ps -q "$name" |
            xargs -r docker inspect --type task --format '{{.Status.State}} {{.Status.ContainerStatus.ContainerID}}' 2>/dev/null)
    done
    echo "${container#* }"
}

# Starts the SERVICE of all later scripts on HOST.
printing_service() {
    SERVICE=$ID
    TASK=$(task "$SERVICE" 'cat /data; exec sleep 3600')
    echo "$SERVICE $TASK" >"$WORK/on-$HOST"
    until docker logs --tail 1 "$TASK" | cmp -s - <(tail -1 "$DATA"); do sleep 0.1; done
}

# A task that prints empty lines until begin_task has read one: its client is attached then.
waiting_task() {
    WAITING=$(task "$ID" 'until [ -e /begin ]; do echo; sleep 0.1; done; cat /data')
}

begin_task() {
    read -r
    docker exec "$WAITING" touch /begin
    grep -v '^$'
}

printer() {
    docker run -d --name "$ID" --network none streams cat /data >&2
}

inbox() {
    docker exec "$TASK" mkdir "/tmp/$ID" && echo "/tmp/$ID"
}

take_from_inbox() {
    docker exec "$TASK" sh -c "md5sum </tmp/$ID/data; rm /tmp/$ID/data"
}

take_from_image() {
    docker run $ONCE "$1" sh -c 'md5sum </tmp/data'
    docker rmi "$1" >&2
}

data_of_image() {
    mkdir "$OWN/image"
    tar -x -C "$OWN/image" && tar -xOf "$(ls -S "$OWN"/image/blobs/sha256/* | head -1)" --wildcards '*data'
    rm -r "$OWN/image"
}

# Causes 50 events of 1 MB: each has the labels of its container. The removal sends the last signal.
large_events() {
    docker run -d --name "$ID" --network none --label-file "$WORK/labels" streams sleep 3600 >&2
    docker kill -s CONT $(yes "$ID" | head -49) >/dev/null
    docker rm -f "$ID" >&2
    EVENTS=(--since 0 --until "$(date +%s.%N)" --filter "container=$ID" --filter event=kill
        --format '{{range $name, $value := .Actor.Attributes}}{{$name}}={{println $value}}{{end}}')
}

# Prints the data's checksum if all labels of all events have arrived.
sum_of_events() {
    grep '^large' | cmp - <(for _ in $(seq 50); do cat "$WORK/labels"; done) >&2 && md5sum <"$DATA"
}

# Kills clients that wait for output. Each has received a first line, so its stream is open.
leave_silent_streams() {
    local waiting
    waiting=$(task "$ID" 'until [ -e /begin ]; do echo; sleep 0.1; done; exec sleep 3600')
    leave exec -i "$TASK" sh -c 'echo; cat'
    leave logs -f --tail 1 "$TASK"
    leave service logs -f --tail 1 "$SERVICE"
    WAITING=$waiting leave attach --sig-proxy=false "$waiting"
    docker exec "$waiting" true
    docker service rm "$ID"
}

leave() {
    mkfifo "$OWN/lines"
    docker "$@" <>"$SILENT" >"$OWN/lines" &
    {
        read -r
        [ -z "$WAITING" ] || docker exec "$WAITING" touch /begin
        kill -KILL $!
    } <"$OWN/lines"
    rm "$OWN/lines"
}

# A file that can be cut while it is read. Its name comes first in an export.
spare() {
    docker exec "$TASK" cp /data /a-spare
}

doomed_image() {
    docker import "$WORK/context.tar" doomed >&2
}

truncate_newest_blob() {
    truncate -s 30M "$(find "$WORK/data" -path '*/blobs/sha256/*' -size +30M -printf '%T@ %p\n' | sort -n | tail -1 | cut -d' ' -f2)"
}

# A container that fills its log, and replaces all files of the log after rotate_and_end.
rotating() {
    docker rm -f rotating >/dev/null 2>&1
    docker run -d "$@" --name rotating --network none --log-opt max-size=20m --log-opt max-file=3 streams \
        sh -c 'cat /data; until [ -e /begin ]; do sleep 0.1; done; cat /data /data' >&2
}

rotate_and_end() {
    docker exec rotating touch /begin
    docker wait rotating
}
