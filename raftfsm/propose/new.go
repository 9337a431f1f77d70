package propose

import (
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
)

// Proposer packs the commands of many callers into few log entries of one group.
//
// It has two goroutines: run builds entries and submits them to raft, and awaitEntries delivers their results. The order of the
// fields matters for speed: it keeps what callers read, what callers write and what run writes on different cache lines.
type Proposer struct {
	// Tests replace the functions.
	raft      *raft.Raft
	leads     func() bool
	term      func() uint64
	committed func() uint64
	fsm       *machine.FSM
	clock     *clock.Logical
	bootNow   func() time.Duration // the latest that the boot clock may be now
	began     func() time.Duration // the earliest that it may be now
	lease     *lease
	causes    *command.VectorClock
	entries   *machine.ResultTable
	limit     int

	observer   Observer
	progress   progress
	latency    latencies
	bottleneck bottleneck

	wake   chan struct{}         // tells run that there may be requests to take
	paused atomic.Pointer[Pause] // nil unless a backup has paused the proposer

	earlyChecks
	intake
	lifecycle
	flight

	// Only run uses the remaining fields.
	batch       []*Request
	turn        []*Request
	largeAreDue bool // the next entry may take claims from the backlog, which has some
	refused     []*Request
	claimed     map[uint32]*claims // by event, the seats that undecided entries claim
	spare       []*entry
	lastSpare   []*Request // spare memory for the queue; see requeue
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
	// Results must be the table that FSM was made with.
	Results *machine.ResultTable
	Clock   *clock.Logical
	Boot    *clock.Boot
	// Causes, which may be nil, gives each entry its vector clock, from which a backup tells what the entry may depend on.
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
