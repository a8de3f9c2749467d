#!/bin/bash
# WordPress's entry point, also under the names docker-ensure-installed.sh and apache2-foreground. It fills an empty /var/www/html, and
# reads some variables that the public image documents: WORDPRESS_DB_HOST, _NAME, _USER and _PASSWORD, each also as NAME_FILE, and WORDPRESS_CONFIG_EXTRA.
set -euo pipefail

if [ "${0##*/}" = apache2-foreground ]; then
    rm -f /run/apache2.pid
    exec apache2 -D FOREGROUND -C "LoadModule php_module $(echo /usr/lib/apache2/modules/libphp*.so)" "$@"
fi
[ "${0##*/}" = docker-ensure-installed.sh ] || [ "${1:-}" = apache2-foreground ] || exec "$@"

cd /var/www/html
if [ ! -e wp-config.php ]; then
    tar -C /usr/share/wordpress -c -h --exclude=./wp-config.php --exclude=./.htaccess . | tar -x --skip-old-files
    chown -R www-data:www-data .
    cat >wp-config.php <<'PHP'
<?php
foreach (['HOST' => 'mysql', 'NAME' => 'wordpress', 'USER' => '', 'PASSWORD' => ''] as $part => $usual) {
    $file = getenv("WORDPRESS_DB_{$part}_FILE");
    define("DB_$part", $file ? trim(file_get_contents($file)) : (getenv("WORDPRESS_DB_$part") ?: $usual));
}
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') $_SERVER['HTTPS'] = 'on';
$table_prefix = 'wp_';
eval(getenv('WORDPRESS_CONFIG_EXTRA') ?: '');
require_once __DIR__ . '/wp-settings.php';
PHP
fi
exec "$@"
