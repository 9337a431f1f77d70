package propose

import (
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
)

// This file declares the Proposer and starts it. A Proposer runs on the leader of a group, and writes its callers' commands to
// the group's Raft log (proposer.go). It refuses claims that have already lost without the log. That is safe during the leader
// lease, a short time after each commit in which no other node can have become the leader. The lease is measured on the boot
// clock, which counts the time since the machine's boot.

// Proposer packs the commands of many callers into few log entries of one group.
//
// It has two goroutines: run builds entries and submits them to raft, and awaitEntries delivers their results. The order of the
// fields matters for speed: it keeps what callers read, what callers write and what run writes on different cache lines.
type Proposer struct {
	// The replica that the proposer works for. Tests replace the functions.
	raft      *raft.Raft
	leads     func() bool   // reports whether raft is in the state Leader
	term      func() uint64 // returns raft's term
	committed func() uint64 // returns raft's commit index
	fsm       *machine.FSM
	clock     *clock.Logical       // the group's time, which stamps the entries
	bootNow   func() time.Duration // the latest that the boot clock may be now (clock.Boot.Latest)
	began     func() time.Duration // the earliest that the boot clock may be now (clock.Boot.Earliest)
	lease     *lease               // the leader lease
	causes    *command.VectorClock // gives each entry its vector clock; may be nil
	entries   *machine.ResultTable // tells the state machine where to write the results of each entry
	limit     int                  // how many requests may be in progress

	// Measurements.
	observer   Observer   // receives events for metrics
	progress   progress   // counts the entries, for the detection of a stuck leader
	latency    latencies  // samples how long claims wait
	bottleneck bottleneck // tells whether the network is what makes commits slow

	// Signals to run.
	wake   chan struct{}         // says that there may be requests to take; capacity 1
	paused atomic.Pointer[Pause] // the pause in which a backup keeps the proposer from proposing, or nil

	earlyChecks // the state of the checks on the callers' goroutines (early.go)
	intake      // the requests that wait for an entry (queue.go)
	lifecycle   // how the goroutines are stopped (close.go)
	flight      // the entries that raft is working on (flight.go)

	// Only run uses the remaining fields.
	batch       []*Request         // the requests that were taken from the queue for the next entry
	turn        []*Request         // the claims that were taken from the backlog for the next entry
	largeAreDue bool               // the next entry may take claims from the backlog, which has some
	refused     []*Request         // the claims of batch that have already lost
	claimed     map[uint32]*claims // by event, the seats that undecided entries claim
	spare       []*entry           // completed entries, for reuse
	lastSpare   []*Request         // spare memory for the queue, used when waiting claims return to its front
}

// New starts a Proposer. The caller must end it with Close and Wait.
func New(c Config) *Proposer {
	p := &Proposer{
		raft:      c.Raft,
		leads:     func() bool { return c.Raft.State() == raft.Leader },
		term:      c.Raft.CurrentTerm,
		committed: c.Raft.CommitIndex,
		fsm:       c.FSM,
		clock:     c.Clock,
		bootNow:   c.Boot.Latest,
		began:     c.Boot.Earliest,
		lease:     newLease(c.VoteHold, clock.Tick),
		causes:    c.Causes,
		entries:   c.Results,
		limit:     c.Limit,
		observer:  c.Observer,
		wake:      make(chan struct{}, 1),
		intake:    intake{wakeAt: 1},
		lifecycle: lifecycle{
			stop:     make(chan struct{}),
			abandon:  c.Abandon,
			runEnded: make(chan struct{}),
			failed:   make(chan error, 1),
		},
		flight: flight{
			submitted: make(chan *entry, entriesInFlight),
			answered:  make(chan *entry, entriesInFlight),
		},
		claimed: make(map[uint32]*claims),
	}
	p.wg.Add(2)
	go p.run()
	go p.awaitEntries()
	return p
}

// Config configures a Proposer.
type Config struct {
	Raft *raft.Raft
	FSM  *machine.FSM
	// Abandon must be closed after Wait. That ends the wait for a future which raft has dropped at its shutdown.
	Abandon chan struct{}
	// Results tells the state machine where to write the results of commands. It must be the table that FSM was made with.
	Results *machine.ResultTable
	Clock   *clock.Logical // the group's time, which stamps the entries
	Boot    *clock.Boot    // measures the leader lease
	// Causes gives each entry its vector clock: the newest entry of each group that this node knows of, from which a backup tells
	// what the entry may depend on. It may be nil.
	Causes *command.VectorClock
	// VoteHold is how long after a message from the leader a follower votes for no other node.
	VoteHold time.Duration
	// Limit is how many requests may be in progress. More are refused with outcome.ErrOverload.
	Limit    int
	Observer Observer
}

// Observer receives events for metrics. Its methods are called from several goroutines at once and must not block.
type Observer interface {
	// Refused reports that this many claims were refused without the log.
	Refused(claims int)
	// Entry reports an entry that was proposed, with its size in bytes and its number of commands.
	Entry(bytes, commands int)
	// Answered reports that raft has completed an entry, and the time since its proposal. err is nil if the entry was
	// applied.
	Answered(took time.Duration, err error)
}
