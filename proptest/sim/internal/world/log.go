//go:build linux

package main

import (
	"context"
	"log/slog"
	"regexp"
	"strconv"
	"strings"

	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

var leaders = map[string]string{}

var rareMessages = []struct{ phrase, counter string }{
	{"Installed remote snapshot", "snapshot installed"},
	{"restored from snapshot", "snapshot restored"},
	{"clearing log suffix", "log suffix replaced"},
	{"has lost its leader", "early election"},
	{"evicted ended events", "event evicted"},
	{"last append was interrupted", "torn append dropped"},
	{"settled an import", "interrupted import settled"},
	{"backup has a gap", "backup gap"},
}

// addresses matches the pointers that raft logs. They depend on the garbage collector, and would make the trace nondeterministic.
var addresses = regexp.MustCompile(`0x[0-9a-f]{6,}`)

var (
	replicaChange = regexp.MustCompile(`command=(\w+) server-id=(\S+)`)
	removed       = map[[2]string]bool{} // by group and node id
)

// checkReplicaChange checks that no leader undoes the removal of a replica. Ids are never used again.
func checkReplicaChange(leader, group, line string) {
	m := replicaChange.FindStringSubmatch(line)
	command := m[1]
	nodeID := m[2]
	replica := [2]string{group, nodeID}
	if removed[replica] && strings.HasPrefix(command, "Add") {
		fail("membership", "%s adds %s to group %s, from which it was removed", leader, nodeID, group)
	}
	removed[replica] = removed[replica] || command == "RemoveServer"
}

type logHandler struct {
	source string
	node   *node // nil unless it is one of the cluster
	attrs  string
}

func (h *logHandler) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelDebug }
func (h *logHandler) WithGroup(string) slog.Handler                { return h }

func (h *logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	with := *h
	for _, a := range attrs {
		with.attrs += " " + a.String()
	}
	return &with
}

func (h *logHandler) Handle(_ context.Context, r slog.Record) error {
	line := h.source + " " + r.Level.String() + " " + r.Message + h.attrs
	r.Attrs(func(a slog.Attr) bool {
		line += " " + a.String()
		return true
	})
	if strings.Contains(line, "0x") {
		line = addresses.ReplaceAllString(line, "0x…")
	}

	for _, m := range rareMessages {
		if strings.Contains(r.Message, m.phrase) {
			count(m.counter)
		}
	}
	checkBackupAlarm(line)

	if r.Message == "snapshot network transfer progress" && h.node.onInstall != nil {
		h.node.onInstall()
	}
	group, isFromRaft := strings.CutPrefix(h.attrs, " component=group.")
	raftSays := func(message string) bool { return isFromRaft && r.Message == message }
	inCluster := h.node != nil
	switch {
	case raftSays("election won") && inCluster:
		leaders[group] = h.source
		count(plan.Elections)
		upsets = append(upsets, kernel.Now())
		note("%s leads group %s", h.source, group)
	case raftSays("clearing log suffix") && inCluster && h.node.onTruncate != nil:
		note("%s", line)
		no, err := strconv.Atoi(group)
		must(err)
		h.node.onTruncate(no)
	case raftSays("updating configuration"):
		kernel.Trace("%s", line)
		checkReplicaChange(h.source, group, line)
	case r.Level >= slog.LevelWarn:
		note("%.200s", firstLine(line))
	default:
		kernel.Trace("%s", line)
	}
	return nil
}
