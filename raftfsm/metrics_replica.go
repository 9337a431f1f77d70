package raftfsm

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// replicaCollector reads the replicas on each scrape. If a process has several replicas of a group, it reports the largest lag,
// the newest term, and the leader's count of voters.
type replicaCollector struct {
	lag, term, voters, votersWanted, halted, checkouts *prometheus.Desc
	certificate, certificates                          *prometheus.Desc // of this node; of all nodes
	free, total, reserve, lowOnDisk                    *prometheus.Desc
	panicked                                           *prometheus.Desc
	rooms                                              roomMetrics

	mu     sync.Mutex
	groups []*Group
}

func newReplicaCollector() *replicaCollector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prometheus.BuildFQName("usher", "", name), help, labels, nil)
	}
	return &replicaCollector{
		lag:          desc("group_apply_lag_entries", "Committed entries that this replica has not applied yet.", "group"),
		term:         desc("group_term", "The group's term.", "group"),
		voters:       desc("group_voters", "Nodes that vote in the group. Only its leader reports them.", "group"),
		votersWanted: desc("group_voters_wanted", "Nodes that should vote in the group. Only its leader reports them.", "group"),
		halted:       desc("group_halted", "1 while a replica of this process is halted.", "group"),
		panicked:     desc("group_panic_entry", "The log entry at which a replica of this process is halted by a panic. Absent if none is.", "group", "command", "type"),
		certificate:  desc("peer_certificate_end_seconds", "Unix time at which this node's certificate for other nodes, or its CA, expires."),
		certificates: desc("node_certificate_end_seconds", "Unix time at which a node's certificate for other nodes, or its CA, expires, as the node itself reports.", "node"),
		checkouts:    desc("checkouts_open", "Checkouts about which the payment provider must still be asked. Only the group's leader reports them.", "group"),
		free:         desc("data_free_bytes", "Free bytes in the data directory's file system."),
		total:        desc("data_total_bytes", "Size of the data directory's file system."),
		reserve:      desc("data_reserve_bytes", "Bytes that should stay free in the data directory's file system. 0 means that no reserve is wanted."),
		lowOnDisk:    desc("data_short", "1 while the data directory has less free space than the reserve, or writes to it fail because the disk is full."),
		rooms:        newRoomMetrics(),
	}
}

func (f *replicaCollector) add(g *Group) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.groups = append(f.groups, g)
}

func (f *replicaCollector) remove(g *Group) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.groups = slices.DeleteFunc(f.groups, func(x *Group) bool { return x == g })
}

func (f *replicaCollector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{f.lag, f.term, f.voters, f.votersWanted, f.halted, f.panicked, f.certificate, f.certificates, f.checkouts, f.free, f.total, f.reserve, f.lowOnDisk} {
		out <- d
	}
	f.rooms.describe(out)
}

const notReported = -1

type replicaSummary struct {
	lag, term, halted uint64
	voters, checkouts int // notReported unless a replica of this process leads
	votersWanted      int
	rooms             machine.RoomTotals
	panicked          *machine.Panic
}

// Collect reads nothing that could wait for a disk.
func (f *replicaCollector) Collect(out chan<- prometheus.Metric) {
	f.mu.Lock()
	groups := slices.Clone(f.groups)
	f.mu.Unlock()

	seen := make(map[int]*replicaSummary)
	for _, g := range groups {
		summary := seen[g.no]
		if summary == nil {
			summary = &replicaSummary{voters: notReported, checkouts: notReported}
			seen[g.no] = summary
		}
		summary.add(g)
	}

	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	for no, summary := range seen {
		label := strconv.Itoa(no)
		f.collectGroup(gauge, label, summary)
		f.rooms.collect(out, label, &summary.rooms)
	}
	if len(groups) > 0 {
		f.collectDisk(gauge, groups[0].node) // the replicas of one process share a disk
		f.collectCertificates(gauge, groups)
	}
}

type gaugeFunc func(d *prometheus.Desc, v float64, labels ...string)

func (f *replicaCollector) collectGroup(gauge gaugeFunc, label string, summary *replicaSummary) {
	gauge(f.lag, float64(summary.lag), label)
	gauge(f.term, float64(summary.term), label)
	gauge(f.halted, float64(summary.halted), label)
	if p := summary.panicked; p != nil {
		gauge(f.panicked, float64(p.Index), label, strconv.Itoa(int(p.Position)), p.Command)
	}
	if summary.voters != notReported {
		gauge(f.voters, float64(summary.voters), label)
		gauge(f.votersWanted, float64(summary.votersWanted), label)
	}
	if summary.checkouts != notReported {
		gauge(f.checkouts, float64(summary.checkouts), label)
	}
}

func (f *replicaCollector) collectDisk(gauge gaugeFunc, n *Node) {
	space := n.disk.Status()
	gauge(f.free, float64(space.Free))
	gauge(f.total, float64(space.Total))
	gauge(f.reserve, float64(space.Reserve))
	lowOnDisk := 0.0
	if space.Problem != "" {
		lowOnDisk = 1
	}
	gauge(f.lowOnDisk, lowOnDisk)
}

// collectCertificates reports when the peer certificates expire. groups must not be empty.
func (f *replicaCollector) collectCertificates(gauge gaugeFunc, groups []*Group) {
	for _, n := range groups[0].node.ClusterHealth() {
		if n.Certificate != nil {
			gauge(f.certificates, float64(n.Certificate.End().Unix()), n.NodeID)
		}
	}

	for _, g := range groups {
		if c := g.node.certificate(); c != nil {
			gauge(f.certificate, float64(c.End().Unix()))
			return
		}
	}
}

func (s *replicaSummary) add(g *Group) {
	s.lag = max(s.lag, g.lag.Load())
	s.term = max(s.term, g.Term())
	// A replica that has halted only because its whole node failed must not raise the alert about replicas that differ.
	if err := g.fsm.HaltedErr(); err != nil && err != context.Cause(g.node.faulted) {
		s.halted = 1
		s.panicked = cmp.Or(s.panicked, g.Panic())
	}
	if g.IsLeader() {
		s.voters = len(g.voterIDs())
		s.votersWanted = g.node.votersWanted()
		s.rooms = g.roomTotals()
		s.checkouts = g.openCheckouts()
	}
}

func (n *Node) votersWanted() int {
	if n.cfg.Cluster == nil {
		return len(n.cfg.Voters)
	}
	return n.cfg.Cluster.Joined.Voters
}

// roomMetrics cover only the groups that this process leads and that have waiting rooms.
type roomMetrics struct{ tickets, waiting, active, minute *prometheus.Desc }

func newRoomMetrics() roomMetrics {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prometheus.BuildFQName("usher", "queue", name), help, append([]string{"group"}, labels...), nil)
	}
	return roomMetrics{
		tickets: desc("tickets_total", "Queue tickets that the group's waiting rooms have issued."),
		waiting: desc("waiting", "People who wait for admission, by place: in the lobby before the draw, or in line.", "where"),
		active:  desc("active", "Admissions that count against max_active, by state: not used yet, or in session.", "state"),
		minute:  desc("admitted_last_minute", "Admissions of the last 60 s."),
	}
}

func (f *roomMetrics) describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{f.tickets, f.waiting, f.active, f.minute} {
		out <- d
	}
}

func (f *roomMetrics) collect(out chan<- prometheus.Metric, group string, t *machine.RoomTotals) {
	if t.Rooms == 0 {
		return
	}
	put := func(d *prometheus.Desc, kind prometheus.ValueType, v uint64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, kind, float64(v), append([]string{group}, labels...)...)
	}
	put(f.tickets, prometheus.CounterValue, t.Joined)
	put(f.waiting, prometheus.GaugeValue, t.Lobby, "lobby")
	put(f.waiting, prometheus.GaugeValue, t.Waiting, "line")
	put(f.active, prometheus.GaugeValue, t.Unused, "unused")
	put(f.active, prometheus.GaugeValue, t.Shop, "in_session")
	put(f.minute, prometheus.GaugeValue, t.Minute)
}

func (g *Group) roomTotals() (t machine.RoomTotals) {
	if g.no == directoryGroup {
		return t
	}
	_ = g.ViewRooms(func(rs *waitroom.Rooms) { t = machine.TotalsOfRooms(rs, g.Now()) }) // a halted replica shows in usher_group_halted
	return t
}

func (g *Group) openCheckouts() int {
	if g.no == directoryGroup {
		return notReported
	}
	n := notReported
	_ = g.View(func(s *shard.State) { n = s.CountOpenCheckouts() }) // a halted replica shows in usher_group_halted
	return n
}
