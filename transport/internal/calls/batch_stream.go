package calls

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/transport/internal/dispatch"
)

const (
	linesType = "application/x-ndjson"
	// flushInterval is the longest that a response waits for the other calls of its batch, if the client accepts lines. It is well above a
	// usual commit, so that most batches are one write of known length.
	flushInterval = 25 * time.Millisecond
)

func (b *batch) answer(i int, frame Frame) {
	b.answers[i] = frame
	b.answered[i].Store(true)
}

// await waits for the pending calls. If they take long and the client accepts lines, it sets b.late and returns while they go on.
func (b *batch) await(pending *sync.WaitGroup) {
	namesLines := func(accept string) bool { return strings.Contains(accept, linesType) } // */* is not enough
	if !slices.ContainsFunc(b.request.Header.Values("Accept"), namesLines) {
		pending.Wait()
		return
	}
	ended := make(chan struct{})
	go func() {
		pending.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(flushInterval):
		b.late = ended
	}
}

func (b *batch) reply() dispatch.Response {
	if b.late == nil {
		return batchReply(b.answers)
	}
	return dispatch.Response{Status: http.StatusOK, Stream: b.stream, KeepsGrants: true}
}

// stream writes each response as a line. It returns only when all calls have ended, even if the client has gone, because they use
// the request's memory.
func (b *batch) stream(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Content-Type", linesType)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Accel-Buffering", "no") // or nginx would hold the lines back
	w.WriteHeader(http.StatusOK)

	written := make([]bool, len(b.answers))
	tick := time.NewTicker(flushInterval)
	defer tick.Stop()
	for {
		b.writeAnswered(w, written)
		_ = http.NewResponseController(w).Flush() // behind middleware that cannot flush, the lines arrive at the end
		select {
		case <-tick.C:
		case <-b.late:
			b.writeAnswered(w, written)
			return nil
		}
	}
}

// writeAnswered writes the new responses. It ignores errors: they mean that the client has gone, which cancels the remaining calls.
func (b *batch) writeAnswered(w http.ResponseWriter, written []bool) {
	var lines []byte
	for i := range b.answers {
		if written[i] || !b.answered[i].Load() {
			continue
		}
		written[i] = true
		frame := b.answers[i]
		lines = append(lines, frame.Text...)
		if frame.Body != nil { // it may be long, so it is not copied
			_, _ = w.Write(lines)
			_, _ = w.Write(frame.Body)
			lines = append(lines[:0], FrameEnd...)
		}
		lines = append(lines, '\n')
	}
	_, _ = w.Write(lines)
}
