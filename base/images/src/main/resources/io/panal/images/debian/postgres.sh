#!/bin/bash
# PostgreSQL's entry point. It makes a database in an empty data directory, by the variables that the public image documents:
# POSTGRES_PASSWORD, POSTGRES_USER, POSTGRES_DB, POSTGRES_INITDB_ARGS, POSTGRES_INITDB_WALDIR and POSTGRES_HOST_AUTH_METHOD, each also as
# NAME_FILE, and runs what lies in /docker-entrypoint-initdb.d.
set -euo pipefail

fail() { echo "Error: $*" >&2; exit 1; }

# from_file NAME: NAME_FILE says where NAME's value is, as for a secret.
from_file() {
    local file="$1_FILE"
    [ -z "${!file:-}" ] || [ -z "${!1:-}" ] || fail "both $1 and $file are set: they exclude each other"
    [ -z "${!file:-}" ] || export "$1=$(<"${!file}")"
    unset "$file"
}

[ "${1:-postgres}" = postgres ] || [ "${1:0:1}" = - ] || exec "$@"
[ "${1:0:1}" != - ] || set -- postgres "$@"
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
export PATH

# The public image refuses these since version 18: docker_error_old_databases in its docker-entrypoint.sh.
if [ "$PGDATA" = "/var/lib/postgresql/${PG_MAJOR:-}/docker" ] && [ ! -s "$PGDATA/PG_VERSION" ]; then
    remedy="name the version in the image's tag, as in postgres:$PG_MAJOR"
    for directory in /var/lib/postgresql{,/data,/*/docker}; do
        [ ! -s "$directory/PG_VERSION" ] || fail "$directory has a database, but postgres:latest keeps its data in $PGDATA: $remedy"
    done
    ! mountpoint -q /var/lib/postgresql/data || fail "postgres:latest does not use a volume at /var/lib/postgresql/data: mount it at /var/lib/postgresql, or $remedy"
fi

if [ "$(id -u)" = 0 ]; then
    mkdir -p "$PGDATA" /var/run/postgresql
    chown -R postgres:postgres "$PGDATA" /var/run/postgresql
    chmod 700 "$PGDATA"
    [ -z "${POSTGRES_INITDB_WALDIR:-}" ] || { mkdir -p "$POSTGRES_INITDB_WALDIR"; chown -R postgres:postgres "$POSTGRES_INITDB_WALDIR"; }
    # The log goes to the container's output, which belongs to root.
    chown postgres /proc/$$/fd/1 /proc/$$/fd/2 2>/dev/null || :
    exec setpriv --reuid=postgres --regid=postgres --init-groups "$0" "$@"
fi

ask() { psql -v ON_ERROR_STOP=1 --no-psqlrc -U "$POSTGRES_USER" -d "$POSTGRES_DB" "$@"; }

if [ ! -s "$PGDATA/PG_VERSION" ]; then
    for name in POSTGRES_PASSWORD POSTGRES_USER POSTGRES_DB POSTGRES_INITDB_ARGS; do from_file "$name"; done
    : "${POSTGRES_USER:=postgres}" "${POSTGRES_PASSWORD:=}" "${POSTGRES_HOST_AUTH_METHOD:=}"
    : "${POSTGRES_DB:=$POSTGRES_USER}"
    export POSTGRES_USER POSTGRES_DB
    if [ -z "$POSTGRES_PASSWORD" ] && [ "$POSTGRES_HOST_AUTH_METHOD" != trust ]; then
        fail "the database has no password yet: set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust to let everybody in"
    fi
    options=()
    [ -z "${POSTGRES_INITDB_WALDIR:-}" ] || options+=(--waldir "$POSTGRES_INITDB_WALDIR")
    # shellcheck disable=SC2086 # a list of options
    initdb -D "$PGDATA" -U "$POSTGRES_USER" --pwfile=<(printf '%s\n' "$POSTGRES_PASSWORD") "${options[@]}" ${POSTGRES_INITDB_ARGS:-}
    method=${POSTGRES_HOST_AUTH_METHOD:-$(postgres -D "$PGDATA" -C password_encryption)}
    printf '\nhost all all all %s\n' "$method" >>"$PGDATA/pg_hba.conf"
    sed -i "s/^#listen_addresses = .*/listen_addresses = '*'/" "$PGDATA/postgresql.conf"

    # Nobody outside is let in before the scripts have run.
    PGPASSWORD=$POSTGRES_PASSWORD
    export PGPASSWORD
    pg_ctl -D "$PGDATA" -w -o "-c listen_addresses=''" start
    if [ "$POSTGRES_DB" != postgres ]; then
        POSTGRES_DB=postgres ask -v db="$POSTGRES_DB" <<<'CREATE DATABASE :"db";'
    fi
    for file in /docker-entrypoint-initdb.d/*; do
        case $file in
            *.sh) echo "running $file"; if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
            *.sql) echo "running $file"; ask -f "$file" ;;
            *.sql.gz) echo "running $file"; gunzip -c "$file" | ask ;;
            *.sql.xz) echo "running $file"; xz -dc "$file" | ask ;;
            *.sql.zst) echo "running $file"; zstd -dc "$file" | ask ;;
            */\*) ;;
            *) echo "left alone: $file" ;;
        esac
    done
    pg_ctl -D "$PGDATA" -m fast -w stop
    unset PGPASSWORD
    echo "PostgreSQL is ready for its first start."
fi
exec "$@"
