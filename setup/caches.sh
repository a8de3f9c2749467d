# shellcheck shell=sh disable=SC2154 # the launcher sets these variables
# Creates the class caches of the program in $dist. Sourced by the launcher, because a cache must match the launcher's Java, flags and
# class paths.

# Creates a cache of loaded and linked classes. Arguments: the cache's file, then the command that writes FILE.new.
make_cache() {
    cache=$1
    shift
    rm -f "$cache" "$cache.new"
    if "$@" >>"$dist/cache.log" 2>&1 && [ -s "$cache.new" ]; then
        mv "$cache.new" "$cache"
    else
        rm -f "$cache.new"
        echo "panal: could not create the class cache, so Panal starts more slowly (see $dist/cache.log)" >&2
    fi
}

# learn FILE BASE: sets $learns to the JVM option that dumps the loaded classes to FILE.new. With a base, the cache contains only the classes
# that the base lacks. This halves the disk space, and all processes share the memory of the base cache, but the further classes are not
# linked. JDK 25 accepts an AOT cache as the base, although that is not documented.
learn() {
    if [ -n "${2:-}" ]; then learns=-XX:ArchiveClassesAtExit=$dist/$1.new; else learns=-XX:AOTCacheOutput=$dist/$1.new; fi
}

# command_cache FILE ARGUMENT...: creates a cache by a training run of the commands, in the process that writes the cache.
# shellcheck disable=SC2086
command_cache() {
    learn "$1"
    file=$1
    shift
    make_cache "$dist/$file" "$java_home/bin/java" $cli_flags "$learns" -cp "$cli_path" io.panal.program.CommandRehearsal "$@"
}

# Creates both caches of the commands. Another process issues the certificates for the first, which would else contain Bouncy Castle.
# shellcheck disable=SC2086
command_caches() {
    keys=$dist/rehearsal
    mkdir -p "$keys"
    "$java_home/bin/java" $cli_flags -cp "$cli_path" io.panal.program.CommandRehearsal certificates "$keys" >>"$dist/cache.log" 2>&1 || :
    command_cache cli.aot tls "$keys"
    rm -rf "$keys"
    command_cache stack.aot machine
}

# daemon_cache FILE BASE ROLE: creates a cache by a training run of a daemon, which another process drives. The daemon changes the
# host's network, so it runs in its own network namespace, which needs root.
# shellcheck disable=SC2086
daemon_cache() {
    learn "$1" "$2"
    path=$(daemon_path)
    MALLOC_ARENA_MAX=2 make_cache "$dist/$1" timeout -k 5 180 unshare --net --mount -- \
        "$java_home/bin/java" $cli_flags -cp "$path" io.panal.program.DaemonRehearsal "$3" \
        "$java_home/bin/java" $daemon_flags -Xmx1024m ${2:+"-XX:SharedArchiveFile=$dist/$2"} "$learns" -cp "$path" \
        io.panal.program.Main
}

daemon_caches() {
    if [ "$(id -u)" -eq 0 ] && command -v unshare >/dev/null 2>&1; then
        daemon_cache daemon.aot '' worker
        daemon_cache manager.jsa daemon.aot manager
    fi
}

# Creates all caches. The daemons' training takes longest and uses mostly one core, so the commands' training runs in parallel, followed
# by the main class $meanwhile, if set. Unlike a background job, a pipe leaves nothing running after Ctrl-C.
make_caches() {
    true >"$dist/cache.log"
    daemon_caches | {
        command_caches
        # shellcheck disable=SC2086
        [ -z "$meanwhile" ] || (umask 022 && "$java_home/bin/java" $cli_flags -cp "$(daemon_path)" "$meanwhile") >>"$dist/cache.log" 2>&1 || :
    }
}
