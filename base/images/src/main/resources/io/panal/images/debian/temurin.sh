#!/bin/sh
# Java's entry point. That of the public image can also import CA certificates.
[ -z "${USE_SYSTEM_CA_CERTS:-}" ] || { echo "Error: this substitute for eclipse-temurin does not support USE_SYSTEM_CA_CERTS" >&2; exit 1; }
exec "$@"
