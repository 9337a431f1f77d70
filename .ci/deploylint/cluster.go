package main

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// checkCluster checks that nodes can form a cluster: each has an id of its own, all have the same --join with
// their own addresses in it, and its host names exist.
func checkCluster(l *findings, where string, nodes []call, hosts []string) {
	if len(nodes) == 0 {
		l.add(where, "there is no node of a cluster")
		return
	}
	l.nodes += len(nodes)
	join := nodes[0].value("join")
	addrs := strings.Split(join, ",")
	if len(addrs) != len(nodes) {
		l.add(where, "--join has %d addresses for %d nodes", len(addrs), len(nodes))
	}
	for _, addr := range addrs {
		if !slices.Contains(hosts, hostOf(addr)) {
			l.add(where, "--join: %s is none of %v", addr, hosts)
		}
	}
	seen := map[string]string{}
	for i := range nodes {
		n := &nodes[i]
		checkMember(l, n, join, len(nodes))
		for _, own := range []string{"node-id", "raft-advertise", "peer-cert", "peer-key"} {
			v := n.value(own)
			if v == "" {
				l.add(n.where, "no --%s", own)
			} else if other, twice := seen[own+v]; twice {
				l.add(n.where, "--%s %s is that of %s too", own, v, other)
			}
			seen[own+v] = n.where
		}
	}
}

func checkMember(l *findings, n *call, join string, size int) {
	if n.value("join") != join {
		l.add(n.where, "--join %s differs from the others' %s", n.value("join"), join)
	}
	advertised := n.value("raft-advertise")
	if !slices.Contains(strings.Split(join, ","), advertised) {
		l.add(n.where, "--raft-advertise %s is not in --join %s", advertised, join)
	}
	if portOf(advertised) != portOf(n.value("raft-listen")) {
		l.add(n.where, "--raft-advertise %s has another port than --raft-listen %s", advertised, n.value("raft-listen"))
	}
	// The voters bootstrap the cluster, and further nodes join it.
	voters, _ := strconv.Atoi(cmp.Or(n.value("voters"), "3")) // 0 is reported below
	if n.value("bootstrap-expect") != strconv.Itoa(min(size, voters)) {
		l.add(n.where, "--bootstrap-expect %s for %d nodes", n.value("bootstrap-expect"), size)
	}
	if n.value("peer-ca") == "" {
		l.add(n.where, "no --peer-ca")
	}
}
