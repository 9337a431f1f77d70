package claims

import (
	"context"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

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
	// batchSize is how many claims fill a batch.
	batchSize = 256
	// maxRounds is how often claims are checked before they are all proposed.
	maxRounds = 4
	// Up to fewWaiting claims are proposed instead of waiting for another round, which would cost as much.
	fewWaiting = 4
)

// Batch has claims of one call that one group decides. Call Add until it is full, then Propose, then Wait.
//
// In a rush most claims have lost already, and the early check rejects them from the leader's memory, without a log entry. Many
// others find their seats free, but somebody else is claiming them. They have probably lost, but that is not certain before an
// entry is decided. So they wait here, where it costs little, and are checked again in the next round.
type Batch struct {
	set      *replicas.Set
	group    int
	done     BlockDone
	check    propose.EarlyCheck
	checking bool // false: all claims are proposed
	round    int
	marks    propose.Marks // on the seats that this round's proposed claims want
	waiting  []Claim       // those that are checked again in the next round
	sent     []Claim       // those that this round proposes
	wait     timing.Wait   // measures how long the log takes for the sent claims

	packed *propose.Holds // the sent claims as one request
	// If the claims cannot be packed, or their entry has failed, each is a request of its own.
	requests []*propose.Request
	many     *replicas.Many

	command command.Buffer // scratch
	results [BlockSize]shard.Result
}

var batches = sync.Pool{New: func() any { return &Batch{packed: new(propose.Holds)} }}

// NewBatch returns an empty batch.
func NewBatch(ctx context.Context, set *replicas.Set, group int, done BlockDone) *Batch {
	b := batches.Get().(*Batch)
	b.set = set
	b.group = group
	b.done = done
	b.round = 0
	b.check, b.checking = earlyCheck(ctx, set, group)
	return b
}

// Group returns the group that decides.
func (b *Batch) Group() int { return b.group }

// Full reports whether no more claims should be added.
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

// Propose proposes the claims that do not wait, and returns at once. It returns false if all claims are done. The batch must then not
// be used again; otherwise the caller must call Wait.
func (b *Batch) Propose(ctx context.Context) bool {
	b.check.Count()
	// Each round proposes at least one claim. Its result comes after those of all earlier proposals, and starts the next round.
	keep := len(b.waiting)
	b.round++
	if b.round >= maxRounds || keep <= fewWaiting {
		keep = 0
	} else if len(b.sent) == 0 {
		keep--
	}
	b.sent = append(b.sent, b.waiting[keep:]...)
	b.waiting = b.waiting[:keep]
	if len(b.sent) == 0 {
		clear(b.sent[:cap(b.sent)])
		clear(b.waiting[:cap(b.waiting)])
		b.set = nil
		b.check = propose.EarlyCheck{}
		b.command = command.Buffer{}
		b.wait = timing.Wait{}
		batches.Put(b)
		return false
	}
	b.wait = timing.Begin(ctx, timing.Log)
	if !b.pack() || !b.set.ProposeHolds(ctx, b.group, b.packed) {
		b.packed.Reset()
		b.many = b.set.ProposeWithKeys(ctx, b.group, b.unpack())
	}
	return true
}

// pack returns false if the claims cannot be proposed as one request.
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
	for more := true; more; more = b.Propose(ctx) {
		b.finishRound(ctx)
		again := b.waiting
		b.sent, b.waiting = b.sent[:0], again[:0] // Add appends no faster than it reads
		for ; len(again) > 0; again = again[min(len(again), BlockSize):] {
			b.Add(again[:min(len(again), BlockSize)])
		}
	}
}

// finishRound waits for the results of the claims that were proposed.
func (b *Batch) finishRound(ctx context.Context) {
	if b.many == nil {
		if err := b.packed.Await(ctx); err != nil {
			b.packed = new(propose.Holds) // the proposer may still read the old one, and the state machine write to it
			b.many = b.set.FailedHolds(b.group, b.unpack(), err)
			b.checking = false // the state may be unusable for long
		}
	}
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
	for i, r := range b.requests {
		b.sent[i].Done(&r.Result.Result, b.many.Err(r))
		r.Free()
	}
	b.many = nil
	b.requests = nil
}
