package claims

import (
	"context"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// In a rush most claims have lost already, and the early check rejects them without a log entry. Many others want free seats that
// somebody else is claiming. They have probably lost, but that is not certain before an entry is decided, so they wait here,
// where it costs little. A batch thus works in rounds: it checks its claims, proposes those that may win, waits for their
// results, and checks the waiting claims again.

// Batch holds the claims of one call that one Raft group decides. Call Add until it is full, then Propose, then Wait.
type Batch struct {
	set   *replicas.Set
	group int
	done  BlockDone

	check    propose.EarlyCheck
	checking bool
	round    int
	marks    propose.Marks // the seats that this round's proposed claims want
	waiting  []Claim
	sent     []Claim
	wait     timing.Wait

	// The sent claims are usually packed into one request. If they cannot be packed, or their entry has failed, each is a request
	// of its own, and many is not nil.
	packed   *propose.Holds
	requests []*propose.Request
	many     *replicas.Many

	large *sync.WaitGroup // waits for the large claims of all rounds; nil if there are none

	// These fields are scratch space for the early check and for packing.
	command command.Buffer
	results [BlockSize]shard.Result
}

// Claim is a claim of a Batch. Its methods are called from one goroutine at a time.
type Claim interface {
	// Command sets the command and all prefixes of c, including the API key. It may be called several times, and must not block.
	Command(c *command.Buffer)
	// Done is called once, with the result or with an error of consensus. The result is valid only during the call. After an
	// error, the memory that the command refers to may still be read.
	Done(res *shard.Result, err error)
}

// BlockDone takes the place of Claim.Done for up to BlockSize claims that one entry has decided. It gets a result for each.
type BlockDone func(block []Claim, results []command.Result)

const (
	// BlockSize is the most claims that are checked together. No entry is applied meanwhile.
	BlockSize = 32
	batchSize = 256
	// maxRounds is the most times that a claim is checked before it is proposed regardless.
	maxRounds = 4
	// Up to fewWaiting claims are proposed instead of waiting for another round, which would cost as much.
	fewWaiting = 4
)

var batches = sync.Pool{New: func() any { return &Batch{packed: new(propose.Holds)} }}

func NewBatch(ctx context.Context, set *replicas.Set, group int, done BlockDone) *Batch {
	b := batches.Get().(*Batch)
	b.set = set
	b.group = group
	b.done = done
	b.round = 0
	b.check, b.checking = earlyCheck(ctx, set, group)
	return b
}

func (b *Batch) Group() int { return b.group }

func (b *Batch) Full() bool { return len(b.sent) >= batchSize }

// Add adds up to BlockSize claims. Those that have lost already are done when it returns.
func (b *Batch) Add(block []Claim) {
	if !b.checking {
		b.sent = append(b.sent, block...)
		return
	}
	verdicts := make([]propose.Verdict, len(block), BlockSize)
	b.check.Run(verdicts, &b.marks, func(i int) (*command.Envelope, *shard.Result) {
		block[i].Command(&b.command)
		return &b.command.Envelope, &b.results[i]
	})
	for i, c := range block {
		switch verdicts[i] {
		case propose.Decided:
			c.Done(&b.results[i], nil)
		case propose.Propose:
			b.sent = append(b.sent, c)
		case propose.Wait:
			b.waiting = append(b.waiting, c)
		}
	}
}

// Propose proposes the claims that do not wait, without blocking. It returns false if all claims are done, and the batch must
// then not be used again. Otherwise the caller must call Wait.
func (b *Batch) Propose(ctx context.Context) bool {
	b.check.Count()
	b.round++

	// Each round must propose at least one claim, because its result comes after those of all earlier proposals, and starts the
	// next round.
	keep := len(b.waiting)
	switch {
	case b.round >= maxRounds || keep <= fewWaiting:
		keep = 0
	case len(b.sent) == 0:
		keep--
	}
	b.sent = append(b.sent, b.waiting[keep:]...)
	b.waiting = b.waiting[:keep]
	if len(b.sent) == 0 {
		b.free()
		return false
	}

	b.wait = timing.Begin(ctx, timing.Log)
	proposed := b.pack() && b.set.ProposeHolds(ctx, b.group, b.packed)
	if !proposed {
		b.packed.Reset()
		b.unpack()
		b.proposeLarge(ctx)
		if len(b.sent) > 0 {
			b.many = b.set.ProposeWithKeys(ctx, b.group, b.requests)
		}
	}
	return true
}

func (b *Batch) free() {
	clear(b.sent[:cap(b.sent)])
	clear(b.waiting[:cap(b.waiting)])
	b.set = nil
	b.large = nil
	b.check = propose.EarlyCheck{}
	b.command = command.Buffer{}
	b.wait = timing.Wait{}
	batches.Put(b)
}

// pack returns false if another node leads the group, or if a claim cannot be packed.
func (b *Batch) pack() bool {
	if b.set.Leader(b.group) == nil {
		return false
	}
	for _, c := range b.sent {
		c.Command(&b.command)
		if !b.packed.Add(&b.command.Envelope) {
			return false
		}
	}
	return true
}

func (b *Batch) unpack() []*propose.Request {
	b.requests = make([]*propose.Request, len(b.sent))
	for i, c := range b.sent {
		b.requests[i] = propose.NewRequest()
		c.Command(&b.requests[i].Buffer)
	}
	return b.requests
}

// Wait returns when all claims are done. The batch must not be used again.
func (b *Batch) Wait(ctx context.Context) {
	for {
		b.finishRound(ctx)

		// The list is reused while it is read, which is safe because Add appends no more claims than it was given.
		again := b.waiting
		b.sent = b.sent[:0]
		b.waiting = again[:0]
		for len(again) > 0 {
			n := min(len(again), BlockSize)
			b.Add(again[:n])
			again = again[n:]
		}

		large := b.large // Propose frees the batch at the end
		if b.Propose(ctx) {
			continue
		}
		if large != nil {
			large.Wait()
		}
		return
	}
}

func (b *Batch) finishRound(ctx context.Context) {
	if len(b.sent) == 0 { // All claims of the round were large.
		b.wait.End()
		b.marks.Clear()
		b.requests = nil
		return
	}

	// If the packed request fails, its claims go on as separate requests.
	if b.many == nil {
		if err := b.packed.Await(ctx); err != nil {
			b.packed = new(propose.Holds) // The proposer may still read the old request, and the state machine write to it.
			b.many = b.set.FailedHolds(b.group, b.unpack(), err)
			b.checking = false // The state may be unusable for a long time.
		}
	}

	// The results of a packed request are delivered a block at a time.
	if b.many == nil {
		b.wait.End()
		b.marks.Clear()
		for from := 0; from < len(b.sent); from += BlockSize {
			to := min(from+BlockSize, len(b.sent))
			b.done(b.sent[from:to], b.packed.Results[from:to])
		}
		b.packed.Reset()
		return
	}

	b.many.Wait(ctx, hasKey)
	b.wait.End()
	b.marks.Clear()
	deliverEach(b.many, b.sent, b.requests)
	b.many = nil
	b.requests = nil
}

func deliverEach(many *replicas.Many, claims []Claim, requests []*propose.Request) {
	for i, r := range requests {
		claims[i].Done(&r.Result.Result, many.Err(r))
		r.Free()
	}
}
