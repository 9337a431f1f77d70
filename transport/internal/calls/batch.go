package calls

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

const (
	maxBatch       = 1000    // calls
	maxBatchBytes  = 8 << 20 // of the request
	maxAnswerBytes = 64 << 20
	batchAtOnce    = 64               // calls that are in flight; claims and bookings that are decided together are not counted
	batchTime      = 20 * time.Second // a call must begin within this time, because the whole response may take only a minute
)

const BatchPath = "/v1/batch"

// BatchRoute returns POST /v1/batch. Each call needs its own permission and scope.
func (s *Server) BatchRoute() dispatch.Route {
	return dispatch.Define("POST", BatchPath, access.Ask, scope.None, s.readBatch, runBatch, (*batch).reply).Long()
}

func (s *Server) readBatch(r *dispatch.Request) *batch {
	body := r.BodyOf(maxBatchBytes)
	if r.IdempotencyKey() != "" {
		body.Refuse("Idempotency-Key", "belongs to a call: give each its own idempotency_key")
	}
	return &batch{server: s, texts: body.Elements("calls", maxBatch), inherited: Inherited(r.Header), relayed: r.Header.Values(link.ClientHeader) != nil, request: r}
}

type batch struct {
	server    *Server
	texts     []string
	inherited []string
	relayed   bool // it has come through a gateway
	request   *dispatch.Request
	memory    *limits.Grant // the caller's memory for the calls in flight and the responses; nil if there are only claims
	begun     time.Time
	answers   []Frame               // in the order of the calls
	answered  []atomic.Bool         // by call: its response is in answers
	late      <-chan struct{}       // nil, unless the responses are streamed; closed when all calls have ended
	bytes     atomic.Int64          // the total size of the large responses so far
	full      atomic.Pointer[error] // why no more responses can be kept; nil until then
}

// runBatch returns when all calls have ended, or earlier if their responses are to be streamed.
func runBatch(ctx context.Context, b *batch) (*batch, error) {
	if b.server.BatchCaller != nil {
		ctx = b.server.BatchCaller(b.request)
	}
	texts := b.texts
	b.begun = time.Now()
	b.answers = make([]Frame, len(texts))
	b.answered = make([]atomic.Bool, len(texts))

	calls := make([]*Call, len(texts))
	claims := make([]*Call, 0, len(texts))
	claimIndexes := make([]int, 0, len(texts))
	var bookingIndexes, otherIndexes []int
	ids := callIDs(b.request.RequestID(), len(texts))
	base := b.request.BasePath()
	var mount *Mount
	if b.server.MountOf != nil {
		mount = b.server.MountOf(b.request)
	}
	for i, text := range texts {
		var id string
		id, ids, _ = strings.Cut(ids, " ")
		calls[i] = readCall(request.ReadPart(text), b.inherited, id)
		calls[i].Base = base
		calls[i].Mount = mount
		calls[i].relayed = b.relayed
		switch {
		case b.server.IsClaim(calls[i]):
			claims, claimIndexes = append(claims, calls[i]), append(claimIndexes, i)
		case b.server.isBooking(calls[i]):
			bookingIndexes = append(bookingIndexes, i)
		default:
			otherIndexes = append(otherIndexes, i)
		}
	}

	// Reserve memory before any call has an effect. If the bookings cannot all be in flight, they take turns with the other calls.
	if others := len(texts) - len(claims); others > 0 {
		b.memory = b.request.Memory()
		if err := b.memory.Grow(min(others, batchAtOnce)*CallCost + others*limits.SmallFrame); err != nil {
			return nil, err
		}
		inFlight := len(bookingIndexes) + min(len(otherIndexes), batchAtOnce)
		if more := inFlight - batchAtOnce; more > 0 && !b.memory.GrowWithinHalf(more*CallCost) {
			otherIndexes = append(otherIndexes, bookingIndexes...)
			bookingIndexes = nil
		}
	}

	var pending sync.WaitGroup
	pending.Add(len(claims))
	b.server.Decide(ctx, claims, func(i int, frame Frame) {
		b.answer(claimIndexes[i], frame)
		pending.Done()
	})

	if len(bookingIndexes) > 0 {
		pending.Go(func() { b.bookTogether(ctx, calls, bookingIndexes) })
	}

	var next atomic.Int64
	for range min(len(otherIndexes), batchAtOnce) {
		pending.Go(func() {
			for n := next.Add(1); n <= int64(len(otherIndexes)); n = next.Add(1) {
				i := otherIndexes[n-1]
				b.answer(i, b.do(ctx, calls[i]))
			}
		})
	}
	b.await(&pending)
	return b, nil
}

// callIDs returns the request ids of a batch's calls, each followed by a space. They are one string, so that a claim needs no
// allocation for its own.
func callIDs(batch string, n int) string {
	var ids strings.Builder
	ids.Grow(n * (len(batch) + len(".999 ")))
	for i := range n {
		var digits [4]byte
		ids.WriteString(batch)
		ids.WriteByte('.')
		ids.Write(strconv.AppendInt(digits[:0], int64(i), 10))
		ids.WriteByte(' ')
	}
	return ids.String()
}

func (b *batch) do(ctx context.Context, c *Call) Frame {
	if err := b.mayBegin(ctx); err != nil {
		return b.server.Refuse(c, err)
	}
	return b.count(c, b.server.Do(ctx, c, nil))
}

func (b *batch) count(c *Call, frame Frame) Frame {
	// runBatch has already reserved the memory of small responses.
	if counted := frame.Counted(); counted != nil {
		// A write has already had its effect, so the client gets its response even if memory is short.
		if err := b.keep(frame.Len(), counted); err != nil && c.Method == http.MethodGet {
			return b.server.Refuse(c, err)
		}
	}
	return frame
}

func (b *batch) mayBegin(ctx context.Context) error {
	switch {
	case ctx.Err() != nil:
		return &problem.Problem{Kind: problem.Overloaded, Detail: "the request ended before this call began: retry it"}
	case time.Since(b.begun) > batchTime:
		return &problem.Problem{Kind: problem.Overloaded, Detail: fmt.Sprintf("the calls before this one took more than %v: retry it", batchTime)}
	case b.full.Load() != nil:
		return *b.full.Load()
	}
	return nil
}

// keep charges size to the batch's limit, and counted to the caller's memory. After an error, no further call begins.
func (b *batch) keep(size int, counted []byte) (err error) {
	total := b.bytes.Add(int64(size))
	if earlier := total - int64(size); earlier > maxAnswerBytes {
		err = &problem.Problem{Kind: problem.Overloaded, Detail: fmt.Sprintf("the responses before this one have more than %d bytes: retry it in a smaller batch", maxAnswerBytes)}
	} else {
		err = b.memory.Keep(counted)
	}
	if err != nil {
		b.full.Store(new(err))
	}
	return err
}

// batchReply joins the responses into {"answers":[…]}. A long Body is not copied, but becomes a chunk of its own.
func batchReply(responses []Frame) dispatch.Response {
	size := len(`{"answers":[]}`) + 1
	for _, frame := range responses {
		size += frame.Len() - len(frame.Body) + 1
	}
	res, text := dispatch.WithBuffer(http.StatusOK, size)
	text = append(text, `{"answers":[`...)
	for _, frame := range responses {
		text = append(text, frame.Text...)
		if frame.Body != nil {
			res.Chunks = append(res.Chunks, text, frame.Body)
			text = append(text[len(text):], FrameEnd...) // begin the next chunk in the rest of the same buffer
		}
		text = append(text, ',')
	}
	res.Body = append(response.CloseList(text), "}\n"...)
	return res
}
