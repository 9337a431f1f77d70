package client

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"math"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/usherhq/usher/transport/client/internal/wire"
)

// linesType is the format of a slow batch's response: a line for each call, as soon as it has ended.
const linesType = "application/x-ndjson"

var errMissingAnswers = errors.New("it does not answer all calls of the batch")

// batch is one request to POST /v1/batch. A call's id is its index.
type batch struct {
	passengers []*passenger
	size       int // at least that of the body, in bytes
	unsettled  atomic.Int32
	cluster    string // the response's clusterHeader

	ctx    context.Context // belongs to no caller
	cancel context.CancelFunc
}

func newBatch(passengers []*passenger, size int) *batch {
	b := &batch{passengers: passengers, size: size}
	b.unsettled.Store(int32(len(passengers)))
	b.ctx, b.cancel = context.WithCancel(context.Background())
	for _, p := range passengers {
		p.batch = b
	}
	return b
}

func (b *batch) settle(p *passenger, r result) {
	if p.settled.Swap(true) {
		return
	}
	b.unsettled.Add(-1)
	p.result = r
	close(p.done)
}

// abandon lets a passenger's caller leave, and reports false if its result has come first. The last caller to leave ends the request.
func (b *batch) abandon(p *passenger) bool {
	if p.settled.Swap(true) {
		return false
	}
	if b.unsettled.Add(-1) == 0 {
		b.cancel()
	}
	return true
}

// sendBatch settles all passengers. slot may be nil.
func (s *server) sendBatch(b *batch, slot *time.Timer) {
	defer b.cancel()
	if len(b.passengers) == 1 {
		b.settle(b.passengers[0], result{slot: slot}) // if its caller has left, the slot's timer passes it on
		return
	}
	defer s.release(slot)
	failure := s.exchangeBatch(b)
	if failure == nil {
		s.queue.letCallersIn(len(b.passengers))
		return
	}

	pause, sendAlone := fallbackFor(failure)
	if pause > 0 && b.ctx.Err() == nil {
		s.queue.pause(allPaths, pause)
	}
	for _, p := range b.passengers {
		if sendAlone {
			b.settle(p, result{inDoubt: failure.Outcome != ProblemOutcomeNotApplied})
		} else {
			own := *failure
			b.settle(p, result{failure: &own})
		}
	}
}

// fallbackFor returns how long to do without batches after one has failed as a whole. sendAlone means that each of its calls may succeed
// as a request of its own.
func fallbackFor(failure *Error) (pause time.Duration, sendAlone bool) {
	status := failure.Status
	switch {
	case status == http.StatusTooManyRequests:
		return 0, false
	case status/100 == 3 || status/100 == 4 || status == http.StatusNotImplemented:
		return refusedPause, true
	case failure.Code == "bad_answer":
		return refusedPause, false
	case failure.Code == "overloaded": // a small request needs no memory from the caller's share
		return failedPause, failure.Outcome == ProblemOutcomeNotApplied
	}
	return failedPause, false
}

// exchangeBatch settles the passengers that get an answer, and returns the failure of the others.
func (s *server) exchangeBatch(b *batch) *Error {
	const repeatable = true
	x := s.begin(b.ctx, s.cluster.config.Timeout, repeatable)
	defer x.cancel(nil)
	defer x.stopTimers()
	request := s.newRequest(x.ctx, http.MethodPost, "/v1/batch", b.encode())
	request.Header.Set("Content-Type", jsonType)
	request.Header.Set("Accept", linesType+", "+jsonType)
	response, err := s.cluster.http.Do(request)
	if err != nil {
		return x.failure(err)
	}
	defer response.Body.Close()

	b.cluster = response.Header.Get(clusterHeader)
	buffer := responseBuffers.Get().(*bytes.Buffer)
	defer recycle(buffer)
	switch {
	case response.StatusCode/100 != 2:
		r, _ := readReply(response) // the status is enough
		return errorOf(r, s.url)
	case strings.HasPrefix(response.Header.Get("Content-Type"), linesType):
		err = b.readLines(response.Body, buffer)
	default:
		err = b.readWhole(response.Body, buffer)
	}
	if err != nil {
		return x.failure(err)
	}
	if b.unsettled.Load() > 0 {
		failure := badAnswerError(response.StatusCode, errMissingAnswers)
		failure.Retryable = true // as a request of its own
		return failure
	}
	return nil
}

// size overestimates the call's bytes in a batch, unless its headers need escapes.
func (c *call) size() int {
	size := len(`{"id":999,"call":"DELETE ","idempotency_key":"","headers":{},"body":},`) + len(c.target) + len(c.key) + len(c.payload)
	for _, h := range c.headers {
		size += len(`"":"",`) + len(h.name) + len(h.value)
	}
	return size
}

func (b *batch) encode() []byte {
	e := &wire.Encoder{Text: make([]byte, 0, b.size+len(`{"calls":[]}`))}
	e.Put(`{"calls":[`)
	for id, p := range b.passengers {
		if id > 0 {
			e.Put(",")
		}
		p.call.encode(id, e)
	}
	e.Put("]}")
	return e.Text
}

func (c *call) encode(id int, e *wire.Encoder) {
	e.Put(`{"id":`)
	wire.WriteInt(&id, e)
	e.Put(`,"call":"`)
	e.Put(c.method)
	e.Put(" ")
	e.Put(c.target) // escaped for a URL, which is enough for JSON
	e.Put(`"`)
	if c.keyed {
		e.Put(`,"idempotency_key":`)
		e.String(c.key)
	}
	if len(c.headers) > 0 {
		e.Put(`,"headers":{`)
		for _, h := range c.headers {
			e.Field(`"`)
			e.Put(h.name)
			e.Put(`":`)
			e.String(h.value)
		}
		e.Put("}")
	}
	if c.body != nil {
		e.Put(`,"body":`)
		e.Text = append(e.Text, c.payload...)
	}
	e.Put("}")
}

// responseBuffers reduces garbage. What is read from a buffer must be copied.
var responseBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func recycle(buffer *bytes.Buffer) {
	if buffer.Cap() <= 4<<20 {
		buffer.Reset()
		responseBuffers.Put(buffer)
	}
}

// decoderOf returns a decoder that reads text in place, and so must not outlive it.
func decoderOf(text []byte) *wire.Decoder {
	return wire.NewDecoder(unsafe.String(unsafe.SliceData(text), len(text)))
}

func (b *batch) readLines(body io.Reader, buffer *bytes.Buffer) error {
	buffer.Grow(64 << 10)
	lines := bufio.NewScanner(body)
	lines.Buffer(buffer.AvailableBuffer(), math.MaxInt)
	for lines.Scan() {
		b.readAnswer(decoderOf(lines.Bytes()))
	}
	if lines.Err() == nil && b.unsettled.Load() > 0 { // a proxy has cut it off
		return io.ErrUnexpectedEOF
	}
	return lines.Err()
}

func (b *batch) readWhole(body io.Reader, buffer *bytes.Buffer) error {
	if _, err := buffer.ReadFrom(body); err != nil {
		return err
	}
	d := decoderOf(buffer.Bytes())
	for name := range d.Fields() {
		if name != "answers" {
			d.Raw()
			continue
		}
		for range d.Elements() {
			b.readAnswer(d)
		}
	}
	return nil
}

// readAnswer settles the passenger that an answer is for. It ignores a malformed answer, and keeps no part of the decoder's text.
func (b *batch) readAnswer(d *wire.Decoder) {
	id := -1
	r := reply{cluster: b.cluster}
	var headers string
	for name := range d.Fields() {
		switch name {
		case "id":
			wire.ReadInt(&id, d)
		case "status":
			wire.ReadInt(&r.status, d)
		case "headers":
			headers = d.Raw()
		case "body":
			r.body = strings.Clone(d.Raw())
		default:
			d.Raw()
		}
	}
	if d.Failed() || id < 0 || id >= len(b.passengers) || r.status == 0 {
		return
	}
	if r.status/100 != 2 {
		r.readHeaders(wire.NewDecoder(strings.Clone(headers)))
	}
	b.settle(b.passengers[id], result{reply: r})
}

func (r *reply) readHeaders(d *wire.Decoder) {
	for name := range d.Fields() {
		switch name {
		case "X-Request-Id":
			wire.ReadString(&r.requestID, d)
		case "Retry-After":
			wire.ReadString(&r.retryAfter, d)
		default:
			d.Raw()
		}
	}
}
