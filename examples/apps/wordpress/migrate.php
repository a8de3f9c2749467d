<?php
// Creates WordPress's tables and the user admin, or brings the tables up to this version.
define('WP_INSTALLING', true);
define('WP_SITEURL', 'https://' . getenv('SITE'));
$_SERVER['HTTP_HOST'] = getenv('SITE');

// WordPress ends with status 0 when it cannot reach its database.
register_shutdown_function(fn () => defined('MIGRATED') || exit(1));
// Replaces the mail to the new administrator.
function wp_new_blog_notification() {}

require '/var/www/html/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
if (is_blog_installed()) {
    wp_upgrade();
} else {
    wp_install('Blog', 'admin', 'admin@' . getenv('SITE'), false, '', wp_slash(trim(file_get_contents('/run/secrets/blog_admin'))));
}
exec('chown -R www-data:www-data /var/www/html/wp-content/uploads');
update_option('migrations', (int) get_option('migrations') + 1);
define('MIGRATED', true);
