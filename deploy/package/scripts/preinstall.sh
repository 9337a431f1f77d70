#!/bin/sh
# The user must exist before the files are unpacked, since /etc/usher belongs to its group.
set -e
getent group usher >/dev/null || groupadd --system usher
getent passwd usher >/dev/null ||
	useradd --system --gid usher --no-create-home --home-dir /var/lib/usher --shell /usr/sbin/nologin --comment Usher usher
