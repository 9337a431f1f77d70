#!/bin/sh
# Even a purge keeps the data, which may be the only record of what was sold, and the user who owns it.
set -e
[ ! -d /run/systemd/system ] || systemctl daemon-reload
