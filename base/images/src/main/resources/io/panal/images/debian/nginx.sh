#!/bin/bash
# nginx's entry point. As the public image documents, it fills the variables into /etc/nginx/templates/*.template,
# and runs the executable files in /docker-entrypoint.d.
set -e
shopt -s nullglob

if [ "${1:-}" = nginx ]; then
    for template in /etc/nginx/templates/*.template; do
        name=${template##*/}
        envsubst "$(compgen -e -P '$')" <"$template" >"/etc/nginx/conf.d/${name%.template}"
    done
    for file in /docker-entrypoint.d/*; do
        [ -x "$file" ] || continue
        case $file in
            *.envsh) . "$file" ;;
            *.sh) "$file" ;;
        esac
    done
fi
exec "$@"
