#!/bin/sh
# An upgrade runs this too. For a removal, dpkg passes "remove", and rpm 0: the number of versions that will be left.
set -e
case $1 in
remove | 0)
	[ ! -d /run/systemd/system ] || systemctl stop usher
	! command -v systemctl >/dev/null || systemctl --no-reload disable usher
	;;
esac
