// Package plan defines what the simulator's two programs exchange. One sends the Plan of a run, and the other runs it and returns the
// Result. A Plan is either drawn from a seed, by Draw, or written by hand as a script.
package plan

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Plan determines a run completely.
type Plan struct {
	Seed uint64 // of the scheduler, the clients and all else that is random during the run

	Nodes, Voters, Groups int
	LogStore              string
	SnapshotEntries       int // a group takes a snapshot after this many entries
	TrailingLogs          int
	SegmentKiB            int // the size of one file of the log

	SyncTime, Latency      time.Duration // the duration of an fsync; the delay added to each packet
	SocketKiB              int           // the buffer of each connection
	DriftPPM               int           // the most by which a node's clock runs fast or slow
	YieldEvery, StallEvery int           // one mutex lock in this many lets other goroutines run, or sleeps; 0 means never

	Length      time.Duration // of the sale
	Buyers      int           // how many arrive per second
	Timeout     time.Duration // of one attempt of a call
	CloseDelay  time.Duration // between a node's failure and its owner's call of Close
	EarlyFaults bool          // the faults' times count from the first boot, not from the start of the sale

	// The remaining switches turn on optional workloads.
	Room, Gateway, Backup, Webhooks, Erasure, Mail bool
	// Pricing gives all events taxes, and a ticket type with a cap.
	Pricing bool
	// Requests adds an event with a presale, whose buyers wait with requests.
	Requests bool
	// Exchanges adds a series of two nights, whose buyers exchange tickets for the other night.
	Exchanges bool
	// Ballot keeps the seats of the workload Requests on offer for half an hour, and announces them by mail.
	Ballot bool
	// Packages also sells a series of two nights as a package. With Eviction, last season's packages are renewed.
	Packages bool
	// Spans adds a series that is also sold in spans, which buyers change, and a series that is sold by room type and assigns its
	// rooms.
	Spans bool
	// Eviction adds past events, which each node evicts at a different time, and late refunds for them. It cannot be combined
	// with EarlyFaults.
	Eviction     bool
	Cancellation bool
	// AddedRoom adds an event and a series that get a waiting room during the sale, each around one of the faults.
	AddedRoom bool
	// Tour adds a series whose waiting room has one limit per holder for all nights.
	Tour bool
	// Guarantee adds a small event whose waiting room promises seats.
	Guarantee bool
	// Choices adds claims with any_of and same_seats.
	Choices bool
	// Keys gives a venue to a second organizer, whose API keys are replaced and revoked.
	Keys bool
	// Feed makes shops follow the feed of changed bookings during the sale. Otherwise only the final audit reads the feed.
	Feed bool
	// Prepaid lets some buyers pay at a shop that takes the money itself, and books alone or in batches.
	Prepaid bool
	// Confirm lets the shop of Prepaid confirm holds too, also expired ones.
	Confirm bool
	// Stock adds a stock with deliveries, stocktakes, a limit for one product, returns and write-offs.
	Stock bool
	// Imports adds orders over several events, which are imported around the faults.
	Imports bool
	// SingleNode adds a node outside the cluster, whose last append is torn or corrupted again and again.
	SingleNode bool
	// These add steps to the buyers of the other workloads.
	Guests, Vouchers, Resale, Waitlist, Door bool
	// Disaster says how a run with Backup ends: one machine gets a restore, and the others come back with their old disks.
	Disaster string

	Faults []Fault // in the order of their times
	Wants  []Want
}

// The values of Plan.Disaster, besides "" for none. Each is also a counter.
const (
	MeetAtNodes   = "meet-at-nodes"   // the old nodes can reach the restored one
	MeetAtGateway = "meet-at-gateway" // the nodes of the two clusters cannot reach each other
	Rehearsal     = "rehearsal"       // the restore does not replace the old cluster
)

type Fault struct {
	At   time.Duration
	Kind Kind
	// Target is a node such as n2, leader:G or follower:G of a group, gateway, or all nodes. It is empty for the kinds that
	// need none.
	Target string
	For    time.Duration
}

func (f Fault) String() string {
	return strings.Join(strings.Fields(fmt.Sprint("at ", f.At, " ", f.Kind, " ", f.Target, " for ", f.For)), " ")
}

// Want is a script's bound on a counter of the Result.
type Want struct {
	Counter string
	AtMost  bool // else at least
	N       int
}

func (w Want) String() string {
	if w.AtMost {
		return fmt.Sprint("want ", w.Counter, " <= ", w.N)
	}
	return fmt.Sprint("want ", w.Counter, " >= ", w.N)
}

func (w Want) Holds(value int) bool {
	if w.AtMost {
		return value <= w.N
	}
	return value >= w.N
}

func Default() Plan {
	return Plan{
		Seed: 1, Nodes: 3, Voters: 3, Groups: 2, LogStore: "wal", SnapshotEntries: 8192, TrailingLogs: 4096, SegmentKiB: 256,
		SyncTime: time.Millisecond, SocketKiB: 1024, YieldEvery: 16, Length: 10 * time.Second, Buyers: 8, Timeout: 3 * time.Second,
	}
}

func (p *Plan) settings() *flag.FlagSet {
	s := flag.NewFlagSet("", flag.ContinueOnError)
	s.Uint64Var(&p.Seed, "seed", p.Seed, "")
	s.StringVar(&p.LogStore, "log-store", p.LogStore, "")
	s.StringVar(&p.Disaster, "disaster", p.Disaster, "")
	for name, v := range map[string]*int{
		"nodes": &p.Nodes, "voters": &p.Voters, "groups": &p.Groups, "snapshot-entries": &p.SnapshotEntries, "trailing-logs": &p.TrailingLogs,
		"segment-kib": &p.SegmentKiB, "drift-ppm": &p.DriftPPM, "yield-every": &p.YieldEvery, "stall-every": &p.StallEvery, "buyers": &p.Buyers,
		"socket-kib": &p.SocketKiB,
	} {
		s.IntVar(v, name, *v, "")
	}
	for name, v := range map[string]*time.Duration{
		"sync-time": &p.SyncTime, "latency": &p.Latency, "length": &p.Length, "timeout": &p.Timeout, "close-delay": &p.CloseDelay,
	} {
		s.DurationVar(v, name, *v, "")
	}
	s.BoolVar(&p.EarlyFaults, "early-faults", p.EarlyFaults, "")
	s.BoolVar(&p.Stock, "stock", p.Stock, "")
	s.BoolVar(&p.Imports, "imports", p.Imports, "")
	s.BoolVar(&p.SingleNode, "single-node", p.SingleNode, "")
	s.BoolVar(&p.Prepaid, "prepaid", p.Prepaid, "")
	s.BoolVar(&p.Confirm, "confirm", p.Confirm, "")
	for name, v := range p.features() {
		s.BoolVar(v, name, *v, "")
	}
	return s
}

func (p *Plan) features() map[string]*bool {
	return map[string]*bool{
		"room": &p.Room, "gateway": &p.Gateway, "backup": &p.Backup, "webhooks": &p.Webhooks, "erasure": &p.Erasure, "mail": &p.Mail,
		"pricing": &p.Pricing, "requests": &p.Requests, "exchanges": &p.Exchanges, "ballot": &p.Ballot, "packages": &p.Packages,
		"eviction": &p.Eviction, "cancellation": &p.Cancellation, "choices": &p.Choices, "keys": &p.Keys, "feed": &p.Feed,
		"guests": &p.Guests, "vouchers": &p.Vouchers, "resale": &p.Resale, "waitlist": &p.Waitlist, "door": &p.Door,
		"added-room": &p.AddedRoom, "tour": &p.Tour, "guarantee": &p.Guarantee, "spans": &p.Spans,
	}
}

// String returns the plan as a script, without the settings that have their defaults.
func (p Plan) String() string {
	var b strings.Builder
	defaults := new(Default()).settings()
	p.settings().VisitAll(func(f *flag.Flag) {
		if f.DefValue != defaults.Lookup(f.Name).DefValue {
			fmt.Fprintln(&b, f.Name, f.DefValue)
		}
	})
	for _, f := range p.Faults {
		fmt.Fprintln(&b, f)
	}
	for _, w := range p.Wants {
		fmt.Fprintln(&b, w)
	}
	return b.String()
}

// Parse reads a script. Each line is a comment, a setting, a fault or a bound:
//
//	# The leader's disk fills up.
//	groups 1
//	at 2s full-disk leader:1 for 5s
//	want longest pause in ms <= 1000
func Parse(script string) (Plan, error) {
	p := Default()
	settings := p.settings()
	for i, line := range strings.Split(script, "\n") {
		var err error
		switch words := strings.Fields(line); {
		case len(words) == 0 || words[0][0] == '#':
		case words[0] == "at":
			err = p.parseFault(words)
		case words[0] == "want":
			err = p.parseWant(words)
		default:
			err = settings.Set(words[0], strings.Join(words[1:], " "))
		}
		if err != nil {
			return p, fmt.Errorf("line %d, %q: %w", i+1, line, err)
		}
	}
	slices.SortStableFunc(p.Faults, byTime)
	return p, nil
}

func (p *Plan) parseFault(words []string) error {
	if len(words) == 5 {
		words = slices.Insert(words, 3, "")
	}
	if len(words) != 6 || words[4] != "for" {
		return errors.New("a fault is written as: at TIME KIND [TARGET] for TIME")
	}
	f := Fault{Kind: Kind(words[2]), Target: words[3]}
	i := slices.IndexFunc(kinds, func(k kindRule) bool { return k.kind == f.Kind })
	if i < 0 {
		return fmt.Errorf("the kinds of faults are %v", Kinds())
	}
	if !kinds[i].accepts(f.Target) {
		return fmt.Errorf("%s cannot have the target %q", f.Kind, f.Target)
	}
	var errAt, errFor error
	f.At, errAt = time.ParseDuration(words[1])
	f.For, errFor = time.ParseDuration(words[5])
	p.Faults = append(p.Faults, f)
	return errors.Join(errAt, errFor)
}

func (p *Plan) parseWant(words []string) error {
	last := len(words) - 1
	if last < 3 || !slices.Contains([]string{"<=", ">="}, words[last-1]) {
		return errors.New("a bound is written as: want COUNTER <= N, or with >=")
	}
	w := Want{Counter: strings.Join(words[1:last-1], " "), AtMost: words[last-1] == "<="}
	if !slices.Contains(RarePaths(), w.Counter) && !slices.Contains(Measures, w.Counter) {
		return fmt.Errorf("the counters are %q", append(RarePaths(), Measures...))
	}
	var err error
	w.N, err = strconv.Atoi(words[last])
	p.Wants = append(p.Wants, w)
	return err
}
