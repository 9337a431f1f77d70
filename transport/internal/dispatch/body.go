package dispatch

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// readBody reads at most limit bytes within the timeout, with no pause longer than [request.BodyTimeout]. It reserves their
// memory in the caller's share of the budget.
func (r *Request) readBody(limit int64, timeout time.Duration) ([]byte, error) {
	reader, declared := r.Conn.OpenBody(limit)
	if max(declared, int64(len(r.Text))) > limit {
		return nil, request.TooLarge(limit)
	}
	if r.Text != "" {
		return []byte(r.Text), r.reserve(r.bodyCost(len(r.Text)))
	}

	// Start with a small buffer, because declaring a large length costs the sender nothing. The length is only a hint anyway: an
	// application's middleware may have decompressed the body.
	capacity := int(min(declared, limits.SmallBody))
	if capacity < 0 {
		capacity = usualBody
	}

	// One HTTP/2 connection can keep many requests open. There, even a small body counts against the budget once its client stalls.
	if r.Multiplexed && !r.upload {
		stopCounting := r.countIfStalled(capacity)
		defer stopCounting()
	}
	body := make([]byte, 0, capacity+1) // the extra byte shows whether the body goes on
	reserved := 0

	deadline := time.Now().Add(timeout)
	r.Conn.SetReadDeadline(deadline)
	for {
		if timeout > request.BodyTimeout {
			r.Conn.SetReadDeadline(time.Now().Add(min(request.BodyTimeout, time.Until(deadline))))
		}
		wait := r.Times.Begin(timing.Receive)
		n, err := reader.Read(body[len(body):cap(body)])
		wait.End()
		body = body[:len(body)+n]

		// The memory for parsing is reserved only when the whole body is here.
		_, readerHitLimit := err.(*http.MaxBytesError)
		switch {
		case readerHitLimit || int64(len(body)) > limit:
			return nil, request.TooLarge(limit)
		case err == io.EOF:
			r.Conn.SetReadDeadline(time.Time{}) // net/http would otherwise cancel the request's context
			return body, r.reserve(r.bodyCost(len(body)) - reserved)
		case errors.Is(err, os.ErrDeadlineExceeded):
			return nil, tooSlow(timeout, err)
		case err != nil:
			return nil, problem.BadField("body", "ended before it was complete")
		}
		if len(body) <= capacity {
			continue
		}

		capacity = min(max(4*capacity, usualBody), int(limit))
		if declaredStillHolds := int(declared) >= len(body); declaredStillHolds {
			capacity = min(capacity, int(declared))
		}
		if capacity > limits.SmallBody {
			if err := r.reserve(capacity - reserved); err != nil {
				return nil, err
			}
			reserved = capacity
		}
		body = append(make([]byte, 0, capacity+1), body...)
	}
}

const usualBody = 512

func tooSlow(timeout time.Duration, cause error) error {
	detail := fmt.Sprintf("the body did not arrive within %v", timeout)
	if timeout > request.BodyTimeout {
		detail += fmt.Sprintf(", or paused for %v", request.BodyTimeout)
	}
	return &problem.Problem{Kind: problem.BodyTooSlow, Detail: detail, Cause: cause}
}

// The estimated memory of a body, including the values that are parsed from it.
const (
	bodyFactor  = 16 // bytes of memory for each byte of a body
	patchFactor = 100
	maxBodyCost = 48 << 20                      // the highest estimate for any body, in bytes
	freeCost    = bodyFactor * limits.SmallBody // up to this many bytes, nothing is reserved
)

func (r *Request) bodyCost(length int) int {
	factor := bodyFactor
	switch {
	case r.upload: // the upload slots bound the memory for parsing
		factor = 1
	case r.Method == http.MethodPatch:
		factor = patchFactor
	}
	if length <= min(limits.SmallBody, freeCost/factor) {
		return 0
	}
	return min(length, maxBodyCost/factor) * factor
}

// Upload reads a file that can take far more memory than its size to parse, such as a chart. It then waits for an upload slot,
// which is held until the call ends. The slot is taken after the body has arrived, so that a slow upload blocks no other. ok is
// false if the request is rejected.
func (r *Request) Upload(limit int64, timeout time.Duration) (body []byte, ok bool) {
	r.upload = true
	body, ok = r.RawBody(limit, timeout)
	if ok {
		r.input.err = r.takeUploadSlot()
	}
	return body, ok && r.input.err == nil
}

// UploadJSON is Upload for JSON that is sent often, and is mostly small. Up to largeBody bytes, it costs the same as other JSON,
// and needs no slot.
func (r *Request) UploadJSON(limit int64, timeout time.Duration) (body []byte, ok bool) {
	r.upload = true
	body, ok = r.RawBody(limit, timeout)
	if !ok || len(body) <= limits.SmallBody {
		return body, ok
	}
	if len(body) <= largeBody {
		r.input.err = r.reserve((bodyFactor - 1) * len(body)) // RawBody has reserved each byte once
		return body, r.input.err == nil
	}
	r.input.err = r.takeUploadSlot()
	return body, r.input.err == nil
}

func (r *Request) takeUploadSlot() (err error) {
	r.costlyWrite = true
	wait := r.Times.Begin(timing.Queue)
	r.held.slot, err = r.pipeline.Budget.Uploads.Wait(r.Context(), r.Party(), 1, uploadTimeout)
	wait.End()
	if err != nil {
		return err
	}
	return r.takeWriteTurn()
}

func (r *Request) IsUpload() bool { return r.upload }
