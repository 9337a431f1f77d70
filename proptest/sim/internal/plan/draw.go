package plan

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"time"
)

// The order of the random draws must stay as it is, or known seeds would no longer replay.

type Kind string

// The kinds of faults. Unless its comment says otherwise, each lasts for Fault.For.
const (
	Isolate   Kind = "isolate"  // no packet passes between the target and the other servers; clients still reach it
	Mute      Kind = "mute"     // like Isolate, but only the packets from the target are held back
	Deaf      Kind = "deaf"     // like Isolate, but only the packets to the target are held back
	CutLink   Kind = "cut-link" // no packet passes between the target and one other server
	Firewall  Kind = "firewall" // like Isolate, but connections are reset and refused, which looks like a crash
	Delay     Kind = "delay"    // its packets are late by up to a twentieth of For
	Reset     Kind = "reset"    // its connections are reset, once
	Pause     Kind = "pause"    // SIGSTOP
	Restart   Kind = "restart"  // SIGTERM, and a start after For
	Kill      Kind = "kill"     // SIGKILL, and a start after For
	PowerLoss Kind = "power-loss"

	NewAddress        Kind = "new-address"          // like Restart, and its peers must find it at another IP address or port
	CrashToNewAddress Kind = "crash-to-new-address" // like NewAddress, after SIGKILL or a power loss

	KillInSync     Kind = "kill-in-fsync"       // like Kill, during one of the next fsyncs
	PowerInSync    Kind = "power-loss-in-fsync" // like PowerLoss, during one of the next fsyncs
	CrashInInstall Kind = "crash-in-install"    // Kill, then a second crash in an fsync while it installs a snapshot
	SlowDisk       Kind = "slow-disk"           // each fsync takes a tenth of For
	HungDisk       Kind = "hung-disk"           // no fsync returns
	FullDisk       Kind = "full-disk"           // writes fail with ENOSPC
	LowDisk        Kind = "low-disk"            // the free space is below the reserve
	FailedSync     Kind = "failed-fsync"        // fsync fails with EIO, and its data stays in the page cache but is never stored
	FlipBit        Kind = "flip-bit"            // one bit of a file changes; the node restarts after For
	LoseDisk       Kind = "lose-disk"           // the node dies, and starts with an empty disk after For

	FullInWrite      Kind = "full-disk-in-write"      // a randomly chosen write finds the disk full, which lasts up to 50 ms
	FullInTruncation Kind = "full-disk-in-truncation" // Isolate, then FullInWrite while it removes a suffix of its log, then Kill
	FlipInSnapshot   Kind = "flip-in-snapshot"        // Kill, and one bit of a number changes in the meta.json of a newest snapshot

	ClockJump Kind = "clock-jump" // the wall clock is wrong by up to ten minutes
	Transfer  Kind = "transfer"   // an operator makes the target lead all groups; only group G if it is follower:G
	Join      Kind = "join"       // a new node joins, and gets its share of the votes
	Leave     Kind = "leave"      // an operator removes the target, if enough nodes remain

	ProviderDown Kind = "provider-down"
	StoreDown    Kind = "store-down"    // the backup's object store is down
	ReceiverDown Kind = "receiver-down" // the receiver of the webhooks and the mail server are down

	LoseObject    Kind = "lose-object"    // one object of the backup is deleted
	CorruptObject Kind = "corrupt-object" // one bit changes in an object of the backup
)

type kindRule struct {
	kind    Kind
	weight  int    // relative to the other kinds; 0 if it is drawn apart from them
	targets string // a regular expression
}

const (
	oneNode   = `n\d+|(leader|follower):\d+`
	anyNodes  = oneNode + "|all"
	anyServer = oneNode + "|gateway"
)

var kinds = []kindRule{
	{Isolate, 6, anyServer}, {Mute, 3, anyServer}, {Deaf, 3, anyServer}, {CutLink, 3, anyServer}, {Firewall, 4, anyServer},
	{Delay, 3, anyServer + "|all"}, {Reset, 3, anyServer + "|all"}, {Pause, 5, anyServer + "|all"},
	{Restart, 4, anyNodes}, {Kill, 5, anyServer + "|all"}, {PowerLoss, 6, anyNodes}, {KillInSync, 4, anyNodes}, {PowerInSync, 5, anyNodes},
	{CrashInInstall, 2, oneNode}, {SlowDisk, 3, anyNodes}, {HungDisk, 1, oneNode}, {FullDisk, 3, oneNode}, {LowDisk, 1, oneNode},
	{FullInWrite, 3, anyNodes}, {FullInTruncation, 3, `leader:\d+`},
	{FailedSync, 2, anyNodes}, {FlipBit, 2, oneNode}, {FlipInSnapshot, 3, oneNode}, {LoseDisk, 1, oneNode},
	{ClockJump, 2, oneNode}, {Transfer, 3, oneNode}, {Join, 1, ""}, {Leave, 1, oneNode},
	{ProviderDown, 1, ""}, {StoreDown, 1, ""}, {ReceiverDown, 1, ""}, {LoseObject, 2, ""}, {CorruptObject, 2, ""},
	{NewAddress, 0, anyNodes}, {CrashToNewAddress, 0, anyNodes},
}

func (k kindRule) accepts(target string) bool {
	return regexp.MustCompile("^(" + k.targets + ")$").MatchString(target)
}

func Kinds() (all []Kind) {
	for _, k := range kinds {
		all = append(all, k.kind)
	}
	return all
}

func byTime(a, b Fault) int { return cmp.Compare(a.At, b.At) }

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// Draw returns the plan of a seed. Monotonic clocks differ in speed by up to 9 %, just within what the leader lease allows.
func Draw(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0))
	const ms = time.Millisecond
	p := Plan{
		Seed: seed, Nodes: oneOf(r, 3, 3, 3, 4, 5), Voters: 3, Groups: oneOf(r, 1, 2, 2, 2, 3), LogStore: oneOf(r, "wal", "wal", "wal", "bolt"),
		SnapshotEntries: oneOf(r, 16, 64, 256, 8192), TrailingLogs: oneOf(r, 4, 32, 256), SegmentKiB: oneOf(r, 64, 64, 256),
		SyncTime: oneOf(r, ms/10, ms, 5*ms, 20*ms), Latency: oneOf(r, 0, 0, ms, 10*ms), SocketKiB: oneOf(r, 4, 1024),
		DriftPPM:   oneOf(r, 0, 100, 45_000), // two clocks may differ in speed by less than a tenth
		YieldEvery: oneOf(r, 4, 16, 64), StallEvery: oneOf(r, 0, 1000, 10_000),
		Length: 30 * time.Second, Buyers: oneOf(r, 3, 5, 9), Timeout: oneOf(r, time.Second, 3*time.Second, 20*time.Second),
		CloseDelay: oneOf(r, 0, 0, 3*time.Second), EarlyFaults: r.IntN(8) == 0,
	}
	if p.Nodes == 5 {
		p.Voters = oneOf(r, 3, 5)
	}
	p.drawFeatures(r)
	// Each run leaves out half of the kinds, so that the remaining kinds occur together more often (Groce et al., "Swarm Testing").
	var pool []kindRule
	for len(pool) == 0 {
		for _, k := range kinds {
			if k.weight > 0 && r.IntN(2) == 0 {
				pool = append(pool, slices.Repeat([]kindRule{k}, k.weight)...)
			}
		}
	}

	var at time.Duration
	for range oneOf(r, 5, 10, 20) {
		// A fault often follows another closely, so that it hits the recovery.
		at += time.Duration(r.Int64N(int64(2 * time.Second)))
		if r.IntN(3) > 0 || at > p.Length {
			at = time.Duration(r.Int64N(int64(p.Length)))
		}
		p.Faults = append(p.Faults, p.drawFault(r, oneOf(r, pool...), at.Round(ms)))
	}
	slices.SortStableFunc(p.Faults, byTime)

	if p.Backup {
		p.Disaster = oneOf(r, "", Rehearsal, MeetAtNodes)
		if p.Gateway && r.IntN(2) == 0 { // few plans have both
			p.Disaster = MeetAtGateway
		}
	}
	p.Prepaid = r.IntN(2) == 0
	p.Confirm = p.Prepaid && r.IntN(3) > 0
	p.Stock = r.IntN(2) == 0
	if r.IntN(2) == 0 {
		p.drawNewAddresses(r)
	}
	p.Imports = r.IntN(2) == 0
	p.SingleNode = r.IntN(3) == 0
	return p
}

// drawNewAddresses adds faults in which nodes return at new addresses. Half of them begin together with another fault.
func (p *Plan) drawNewAddresses(r *rand.Rand) {
	for range oneOf(r, 1, 2, 4) {
		at := time.Duration(r.Int64N(int64(p.Length))).Round(time.Millisecond)
		if r.IntN(2) == 0 {
			at = oneOf(r, p.Faults...).At
		}
		rule := kindRule{kind: oneOf(r, NewAddress, CrashToNewAddress), targets: anyNodes}
		p.Faults = append(p.Faults, p.drawFault(r, rule, at))
	}
	slices.SortStableFunc(p.Faults, byTime)
}

// drawFeatures gives most plans a few optional workloads, so that they stay short. Some get many, so that combinations occur too.
func (p *Plan) drawFeatures(r *rand.Rand) {
	share := oneOf(r, 0.15, 0.25, 0.35, 0.65)
	features := p.features()
	for _, name := range slices.Sorted(maps.Keys(features)) {
		*features[name] = r.Float64() < share
	}
	p.Ballot = p.Ballot && p.Requests
	p.Eviction = p.Eviction && !p.EarlyFaults
}

func (p *Plan) drawFault(r *rand.Rand, k kindRule, at time.Duration) Fault {
	// Draw the scale first, from 0.4 to 12.8 s, so that short faults are frequent and long ones occur.
	scaleMs := 400 << r.IntN(6)
	f := Fault{At: at, Kind: k.kind, For: time.Duration(20+r.IntN(scaleMs)) * time.Millisecond}
	if k.kind == HungDisk || k.kind == CrashInInstall {
		f.For += 8 * time.Second // around the limit for a write, and long enough for the log to be cut
	}
	if k.kind == FullInWrite || k.kind == FullInTruncation {
		f.For += 1500 * time.Millisecond // long enough for a snapshot or an election
	}

	node, leader := fmt.Sprint("n", 1+r.IntN(p.Nodes)), fmt.Sprint("leader:", r.IntN(p.Groups+1))
	targets := []string{node, node, node, leader, leader, "leader:1", "all", ""}
	if p.Gateway {
		targets = append(targets, "gateway")
	}
	f.Target = oneOf(r, slices.DeleteFunc(targets, func(t string) bool { return !k.accepts(t) })...)
	return f
}
