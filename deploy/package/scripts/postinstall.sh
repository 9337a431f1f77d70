#!/bin/sh
# Neither starts nor restarts the node. Its first start fixes the number of groups and whether it is in a cluster, and the nodes of
# a cluster must be upgraded one at a time.
set -e
[ -d /run/systemd/system ] || exit 0 # systemd is not running, as while an image is built
systemctl daemon-reload
if systemctl is-active --quiet usher; then
	echo "usher: the previous version runs until: systemctl restart usher"
else
	echo "usher: check /etc/usher/usher.yaml, then start the node with: systemctl enable --now usher"
fi
