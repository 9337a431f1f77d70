package calls

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// The limits of a batch.
const (
	maxBatch       = 1000    // calls
	maxBatchBytes  = 8 << 20 // of the request
	maxAnswerBytes = 64 << 20
	batchAtOnce    = 64               // calls that are in flight; claims that are decided together are not counted
	batchTime      = 20 * time.Second // within which a call must begin: the whole answer may take a minute
)

// Batch answers POST /v1/batch: many calls in one request, each of which stands for itself.
func (s *Server) Batch(w http.ResponseWriter, r *http.Request) error {
	if err := request.NoQuery(r); err != nil {
		return err
	}
	body, key, err := request.ReadJSONBody(w, r, maxBatchBytes)
	if err != nil {
		return err
	}
	if key != "" {
		return problem.BadField("Idempotency-Key", "belongs to a call: give each its own idempotency_key")
	}
	texts := body.Elements("calls")
	if len(texts) > maxBatch {
		body.Refuse("calls", fmt.Sprintf("has %d calls; at most %d are possible", len(texts), maxBatch))
	}
	if err := body.Done(); err != nil {
		return err
	}
	b := batch{server: s, begun: time.Now(), answers: make([][]byte, len(texts))}
	b.run(r.Context(), r.Header, texts)
	return b.write(w)
}

// batch is a batch that is being answered.
type batch struct {
	server  *Server
	begun   time.Time
	answers [][]byte // in the order of the calls
	bytes   atomic.Int64
}

// run makes all calls, and returns when they are answered.
func (b *batch) run(ctx context.Context, opened http.Header, texts []string) {
	calls, claims := make([]*Call, len(texts)), make([]*Call, 0, len(texts))
	places, others := make([]int, 0, len(texts)), []int(nil)
	for i, text := range texts {
		if calls[i] = ReadCall(request.ReadObject(text), opened); b.server.IsClaim(calls[i]) {
			claims, places = append(claims, calls[i]), append(places, i)
		} else {
			others = append(others, i)
		}
	}
	var open sync.WaitGroup
	open.Add(len(claims))
	b.server.Decide(ctx, claims, func(i int, answer []byte) {
		b.answers[places[i]] = answer
		open.Done()
	})
	var next atomic.Int64
	for range min(len(others), batchAtOnce) {
		open.Go(func() {
			for n := next.Add(1); n <= int64(len(others)); n = next.Add(1) {
				i := others[n-1]
				b.answers[i] = b.do(ctx, calls[i])
				b.bytes.Add(int64(len(b.answers[i])))
			}
		})
	}
	open.Wait()
}

func (b *batch) do(ctx context.Context, c *Call) []byte {
	switch {
	case time.Since(b.begun) > batchTime:
		return b.server.Refuse(c, &problem.Problem{Kind: problem.Overloaded, Detail: "the calls before this one took too long: send it again"})
	case b.bytes.Load() > maxAnswerBytes:
		return b.server.Refuse(c, &problem.Problem{Kind: problem.Overloaded, Detail: "the answers before this one are too long: send it again, with fewer others"})
	}
	return b.server.Do(ctx, c)
}

func (b *batch) write(w http.ResponseWriter) error {
	size := len(`{"answers":[]}`) + 1
	for _, a := range b.answers {
		size += len(a) + 1
	}
	text := append(make([]byte, 0, size), `{"answers":[`...)
	for i, a := range b.answers {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(text, a...)
	}
	text = append(text, "]}\n"...)
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Length", strconv.Itoa(len(text)))
	w.WriteHeader(http.StatusOK)
	_, _ = w.Write(text) // an error means that the client has gone
	return nil
}
