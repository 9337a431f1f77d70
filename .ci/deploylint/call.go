package main

import (
	"path"
	"strings"
)

// call is one call of usher in a file under deploy/.
type call struct {
	where  string            // the file and the place in it
	args   []string          // without the program's name
	env    map[string]string // its environment
	mounts []string          // directories where a container has volumes; nil if there is no container
	ports  []string          // ports that are reachable from outside
}

// value returns the value of a flag, from the command line or from its variable.
func (c *call) value(flag string) string {
	for i, arg := range c.args {
		if v, ok := strings.CutPrefix(arg, "--"+flag+"="); ok {
			return v
		}
		if arg == "--"+flag && i+1 < len(c.args) {
			return c.args[i+1]
		}
	}
	return c.env["USHER_"+strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))]
}

func (c *call) is(command string) bool {
	return strings.HasPrefix(strings.Join(c.args, " ")+" ", command+" ")
}

// pathFlags are the flags whose values are paths.
var pathFlags = []string{"data", "dir", "ca", "ca-key", "peer-cert", "peer-key", "peer-ca", "key-file", "upstream-ca", "tls-cert", "tls-key", "stripe-key-file"}

// checkMounts reports paths that are on no volume. Everything else in a container is read-only, or lost
// with the container.
func (c *call) checkMounts(l *findings) {
	for _, flag := range pathFlags {
		at := c.value(flag)
		if at == "" {
			continue
		}
		inside := false
		for _, mount := range c.mounts {
			inside = inside || at == mount || strings.HasPrefix(at, path.Clean(mount)+"/")
		}
		if !inside {
			l.add(c.where, "--%s %s is on none of the volumes %v", flag, at, c.mounts)
		}
	}
}

// checkPorts reports ports that are reachable from outside although usher does not listen on them.
func (c *call) checkPorts(l *findings) {
	listens := map[string]bool{}
	for _, flag := range []string{"listen", "admin-listen", "monitor-listen", "raft-listen"} {
		listens[portOf(c.value(flag))] = true
	}
	for _, port := range c.ports {
		if !listens[port] {
			l.add(c.where, "port %s is reachable from outside, but usher does not listen on it", port)
		}
	}
}

func portOf(addr string) string { return addr[strings.LastIndexByte(addr, ':')+1:] }

func hostOf(addr string) string { return addr[:max(0, strings.LastIndexByte(addr, ':'))] }
