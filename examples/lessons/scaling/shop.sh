#!/bin/bash
# A request for /slow stays open for some seconds, and costs no CPU time.
docker config inspect shop >/dev/null 2>&1 || docker config create shop - <<'END'
server {
    listen 80;
    location / { return 200 "The shop is open, at $hostname.\n"; }
    location /slow { limit_rate 50; return 200 "Thank you for waiting.\n"; }
}
END
