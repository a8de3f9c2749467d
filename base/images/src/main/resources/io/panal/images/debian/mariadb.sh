#!/bin/bash
# MariaDB's entry point. It makes a database in an empty data directory, by some variables that the public image documents:
# MARIADB_ROOT_PASSWORD, MARIADB_DATABASE, MARIADB_USER and MARIADB_PASSWORD, each also as NAME_FILE or MYSQL_..., and MARIADB_RANDOM_ROOT_PASSWORD.
set -euo pipefail

case ${1:-} in
    mariadbd | mysqld) ;;
    -*) set -- mariadbd "$@" ;;
    *) exec "$@" ;;
esac

# setting NAME: its value, escaped for a string of SQL.
setting() {
    local name file value=
    for name in "MYSQL_$1" "MARIADB_$1"; do
        file=${name}_FILE
        value=${!name:-$value}
        [ -z "${!file:-}" ] || value=$(<"${!file}") || exit 1
    done
    value=${value//\\/\\\\}
    printf %s "${value//\'/\'\'}"
}

if [ "$(id -u)" = 0 ]; then
    chown -R mysql:mysql /var/lib/mysql
    exec setpriv --reuid=mysql --regid=mysql --init-groups "$0" "$@"
fi

if [ ! -d /var/lib/mysql/mysql ]; then
    ! compgen -G '/docker-entrypoint-initdb.d/*' >/dev/null || { echo "Error: this substitute for mariadb does not run /docker-entrypoint-initdb.d" >&2; exit 1; }
    root=$(setting ROOT_PASSWORD)
    database=$(setting DATABASE)
    user=$(setting USER)
    password=$(setting PASSWORD)
    [ -z "$(setting RANDOM_ROOT_PASSWORD)" ] || root=$(head -c 24 /dev/urandom | base64)
    [ -n "$root" ] || { echo "Error: the database has no password yet: set MARIADB_ROOT_PASSWORD or MARIADB_RANDOM_ROOT_PASSWORD" >&2; exit 1; }
    mariadb-install-db --datadir=/var/lib/mysql --skip-test-db --skip-name-resolve --auth-root-authentication-method=socket >/dev/null
    {
        echo "FLUSH PRIVILEGES;"
        for host in localhost %; do echo "GRANT ALL ON *.* TO root@'$host' IDENTIFIED BY '$root' WITH GRANT OPTION;"; done
        [ -z "$database" ] || echo "CREATE DATABASE \`$database\`;"
        [ -z "$user" ] || echo "CREATE USER '$user'@'%' IDENTIFIED BY '$password';"
        [ -z "$user" ] || [ -z "$database" ] || echo "GRANT ALL ON \`$database\`.* TO '$user'@'%';"
    } | mariadbd --bootstrap --wsrep-on=OFF
fi
exec "$@"
