package bench

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"runtime/pprof"
	"strconv"
	"time"
)

// This file holds the clients of usher bench api. There is one apiCaller for each way to call the API: HTTP requests, batches, and
// a websocket. Plain claims take the next free seat. With --real, claims come from buyers who were admitted by a waiting room
// beforehand, in waves of one event each.
//
// The embedded stage holds the events on sale, and a ledger of the seats that clients were granted, which is audited at the end.
// The embedded load runs the client goroutines, called workers. Its Take method hands out consecutive numbers, each of which
// stands for one seat or, with --real, for one buyer of the wave.

// apiLoad simulates clients of the API. They cost as little as possible: requests are put together from prepared text,
// and of a response only the id, the status and the seats are read. Each client is one goroutine with one connection.
type apiLoad struct {
	*stage
	*load   // runs the workers of the current apiCaller, and counts their results
	address string
	headers string      // added to each HTTP request that is not a buyer's own; includes the line ends
	tls     *tls.Config // nil: plain HTTP
	resume  bool        // clients resume their TLS sessions

	sale *apiSale   // nil without --real
	wave []apiBuyer // with --real: the admitted buyers of the current event

	dry bool // set by httpLimit, whose server sells nothing: grants are not recorded

	// Sums over all apiCallers.
	claims  int64
	faults  faults
	soldOut bool
}

// apiCaller is a way to call the API. It claims seats over a connection until the time is up or something fails.
type apiCaller interface {
	call(l *apiLoad, c net.Conn, w worker) error
}

// run measures one way of calling for d, with the given number of clients.
func (l *apiLoad) run(ctx context.Context, d time.Duration, clients int, way apiCaller) (*apiSpeed, error) {
	l.load = &load{}
	work := func(ctx context.Context, w worker) error { return l.client(ctx, d, way, w) }
	runWorkers := func(limit time.Duration) { l.Run(ctx, clients, limit, work) }
	if l.sale == nil {
		// Plain claims need a single run of the workers.
		l.Take(int(l.claims)) // skips the seats that earlier ways have sold
		runWorkers(d)
		l.soldOut = l.SoldOut(l.load)
	} else if err := l.runWaves(ctx, d, way, runWorkers); err != nil {
		return nil, err
	}

	// Add the results to the sums over all ways.
	t := l.Totals()
	l.claims += t.Wins
	l.faults.AddErrors(l.load)
	return &apiSpeed{ClaimsPerSecond: t.WinsPerSecond, Latency: t.Won, CPUPerClaim: microsEach(l.CPU, t.Wins), Claims: t.Wins, Duration: t.Seconds}, nil
}

// runWaves calls runWorkers for one wave of real buyers after the other, until the runs together have taken d. Only the claims are
// timed: admitting the buyers and checking their seats are not.
func (l *apiLoad) runWaves(ctx context.Context, d time.Duration, way apiCaller, runWorkers func(limit time.Duration)) (err error) {
	_, buyersCallDirectly := way.(httpCaller)
	for l.Elapsed < d && l.Err() == nil && ctx.Err() == nil {
		l.soldOut = l.sale.isFull()
		if l.soldOut {
			break
		}
		pprof.Do(ctx, pprof.Labels("phase", "admit"), func(ctx context.Context) { l.wave, err = l.sale.nextWave(ctx, buyersCallDirectly) })
		if err != nil {
			return err
		}
		runWorkers(d - l.Elapsed)

		// The time may have run out within the wave, so check only the buyers whose numbers were handed out. Rewind returns how many
		// those are, and resets the counter for the next wave.
		handedOut := l.Rewind()
		served := l.wave[:min(handedOut, len(l.wave))]
		if l.Err() == nil {
			pprof.Do(ctx, pprof.Labels("phase", "admit"), func(context.Context) { l.Fail(l.sale.record(served)) })
		}
	}
	return nil
}

// client opens one connection after another, until the run ends. Only the mode with a new TLS handshake for each claim needs more
// than one.
func (l *apiLoad) client(ctx context.Context, d time.Duration, way apiCaller, w worker) error {
	pprof.SetGoroutineLabels(pprof.WithLabels(ctx, pprof.Labels("phase", "client")))
	secure := l.tls.Clone()
	if l.resume {
		secure.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	}
	for {
		err := l.connect(ctx, d, secure, func(c net.Conn) error { return way.call(l, c, w) })
		if err != nil || !l.Running() {
			return err
		}
	}
}

// connect opens a connection for use. The TLS handshake is part of its first write, and so of that claim's latency.
func (l *apiLoad) connect(ctx context.Context, d time.Duration, secure *tls.Config, use func(net.Conn) error) error {
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp", l.address)
	if err != nil {
		return err
	}
	if secure != nil {
		c = tls.Client(c, secure)
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	if err := c.SetDeadline(time.Now().Add(d + CallTimeout)); err != nil {
		return err
	}
	return use(c)
}

// apiClaim is a claim in flight.
type apiClaim struct {
	event *Event
	seat  int
	buyer *apiBuyer // of a real claim, instead of event and seat
}

// claim picks the next free seat, and appends the body of a claim for it. It returns false if the time is up or all
// seats are sold.
func (l *apiLoad) claim(to []byte) ([]byte, apiClaim, bool) {
	if !l.Running() {
		return to, apiClaim{}, false
	}
	n := l.Take(1)
	if l.sale != nil {
		if n >= len(l.wave) {
			l.Stop()
			return to, apiClaim{}, false
		}
		return append(to, l.wave[n].body...), apiClaim{buyer: &l.wave[n]}, true
	}
	event, seat := l.Seat(n)
	if event == nil {
		l.Stop()
		return to, apiClaim{}, false
	}
	to = append(append(to, `{"event_id":"`...), event.ID...)
	to = append(append(to, `","seat_ids":["`...), l.SeatIDs[seat]...)
	to = append(to, `"],"holder_id":"client","ttl_seconds":3600}`...)
	return to, apiClaim{event: event, seat: seat}, true
}

// granted records the response to a claim. Any status but 201 Created is an error.
func (l *apiLoad) granted(claim apiClaim, status int, response []byte) error {
	if status != 201 {
		return fmt.Errorf("%d: %.300s", status, response)
	}
	if b := claim.buyer; b != nil {
		_, seats, _ := bytes.Cut(response, seatsField)
		b.got = string(seats[:max(0, bytes.IndexByte(seats, ']'))])
	} else if !l.dry {
		claim.event.Grant(claim.seat)
	}
	return nil
}

// httpCaller sends each claim as a request, and waits for its response.
type httpCaller struct {
	once bool // each claim has a new connection
}

func (h httpCaller) call(l *apiLoad, c net.Conn, w worker) error {
	in := bufio.NewReaderSize(c, 4<<10)
	var out, body []byte
	var res Response
	for {
		var claim apiClaim
		var ok bool
		body, claim, ok = l.claim(body[:0])
		if !ok {
			return nil
		}
		begun := time.Now()
		headers := l.headers
		if claim.buyer != nil {
			headers = claim.buyer.headers
		}
		out = appendPost(out[:0], "/v1/reservations", headers, body)
		if _, err := c.Write(out); err != nil {
			return err
		}
		if err := res.Read(in); err != nil {
			return err
		}
		if err := l.granted(claim, res.Status, res.Body); err != nil {
			return err
		}
		w.Count(time.Since(begun), 1, 0)
		if h.once {
			return nil
		}
	}
}

// appendPost appends an HTTP/1.1 POST request with a JSON body.
func appendPost(to []byte, path, headers string, body []byte) []byte {
	to = append(append(to, "POST "...), path...)
	to = append(append(to, " HTTP/1.1\r\nHost: localhost\r\n"...), headers...)
	to = append(to, "Content-Type: application/json\r\nContent-Length: "...)
	to = strconv.AppendInt(to, int64(len(body)), 10)
	return append(append(to, "\r\n\r\n"...), body...)
}

// callBytes is room for a real claim in a batch or a frame, so that buffers need not grow while the clock runs.
const callBytes = 768

// appendCall appends the next claim as a JSON call for a batch or a websocket frame. The server repeats id in its response.
// appendCall returns false if the run has ended.
func (l *apiLoad) appendCall(to []byte, id int) ([]byte, apiClaim, bool) {
	to = strconv.AppendInt(append(to, `{"id":`...), int64(id), 10)
	to, claim, ok := l.claim(append(to, `,"call":"POST /v1/reservations","body":`...))
	if claim.buyer != nil {
		to = append(to, claim.buyer.fields...)
	}
	return append(to, '}'), claim, ok
}

var idField, statusField, seatsField = []byte(`{"id":`), []byte(`,"status":`), []byte(`seat_ids":[`)

// readResponse reads the id and the status of the first response in text, and returns what follows them.
func readResponse(text []byte) (id, status int, rest []byte, ok bool) {
	at := bytes.Index(text, idField)
	if at < 0 {
		return 0, 0, nil, false
	}
	id, text = leadingNumber(text[at+len(idField):])
	text, ok = bytes.CutPrefix(text, statusField)
	status, rest = leadingNumber(text)
	return id, status, rest, ok
}

// leadingNumber parses the decimal digits at the start of text.
func leadingNumber(text []byte) (n int, rest []byte) {
	for len(text) > 0 && text[0] >= '0' && text[0] <= '9' {
		n = 10*n + int(text[0]-'0')
		text = text[1:]
	}
	return n, text
}

// batchCaller sends one batch after the other.
type batchCaller struct{ size int }

func (b batchCaller) call(l *apiLoad, c net.Conn, w worker) error {
	in := bufio.NewReaderSize(c, 4<<10)
	claims := make([]apiClaim, b.size)
	out := make([]byte, 0, b.size*callBytes)
	body := make([]byte, 0, b.size*callBytes)
	var res Response
	for {
		begun := time.Now()

		// Fill a batch. The id of each call is its index in claims.
		body = append(body[:0], `{"calls":[`...)
		for claims = claims[:0]; len(claims) < b.size; {
			longer, claim, ok := l.appendCall(body, len(claims))
			if !ok {
				break
			}
			body, claims = append(longer, ','), append(claims, claim)
		}
		if len(claims) == 0 {
			return nil
		}

		// Close the list in place of its last comma, and send the batch.
		body = append(body[:len(body)-1], "]}"...)
		out = appendPost(out[:0], "/v1/batch", l.headers, body)
		if _, err := c.Write(out); err != nil {
			return err
		}
		if err := res.Read(in); err != nil {
			return err
		}

		// The responses come in the order of the calls.
		responses := res.Body
		for i, claim := range claims {
			id, status, rest, ok := readResponse(responses)
			if !ok || id != i {
				return fmt.Errorf("%d: %.300s", res.Status, responses)
			}
			if err := l.granted(claim, status, rest); err != nil {
				return err
			}
			responses = rest
		}
		w.Count(time.Since(begun), len(claims), 0)
	}
}

// socketCaller keeps a number of claims in flight on a websocket. For each response it sends another claim.
type socketCaller struct{ inFlight int }

func (s socketCaller) call(l *apiLoad, c net.Conn, w worker) error {
	in := bufio.NewReaderSize(c, 64<<10)
	if err := l.openWebsocket(c, in); err != nil {
		return err
	}

	// Each claim in flight occupies a slot of claims and begun. The index of the slot is the id of its call.
	claims := make([]apiClaim, s.inFlight)
	unanswered := 0
	begun := make([]time.Time, s.inFlight)
	now := time.Now()
	out := make([]byte, 0, s.inFlight*callBytes)
	frame := []byte(nil)

	// send buffers a new claim in the slot id, unless the run has ended.
	send := func(id int) {
		var ok bool
		frame, claims[id], ok = l.appendCall(frame[:0], id)
		if ok {
			out = appendFrame(out, frame)
			begun[id] = now
			unanswered++
		}
	}
	for id := range claims {
		send(id)
	}
	for unanswered > 0 {
		// Write the buffered claims only when no more responses are waiting, so that many frames share a system call.
		if in.Buffered() == 0 && len(out) > 0 {
			if _, err := c.Write(out); err != nil {
				return err
			}
			out = out[:0]
		}

		// Record the next response, and reuse its slot for a new claim.
		text, err := readFrame(in)
		if err != nil {
			return err
		}
		id, status, rest, ok := readResponse(text)
		if !ok || id >= len(claims) {
			return fmt.Errorf("not a response: %.300s", text)
		}
		if err := l.granted(claims[id], status, rest); err != nil {
			return err
		}
		now = time.Now()
		w.Count(now.Sub(begun[id]), 1, 0)
		unanswered--
		send(id)
	}
	return nil
}

// openWebsocket upgrades the connection to a websocket.
func (l *apiLoad) openWebsocket(c net.Conn, in *bufio.Reader) error {
	request := "GET /v1/live HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" + l.headers +
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
	if _, err := io.WriteString(c, request); err != nil {
		return err
	}
	var res Response
	err := res.Read(in)
	if err == nil && res.Status != 101 {
		err = fmt.Errorf("the websocket was refused with %d: %s", res.Status, res.Body)
	}
	return err
}

// These values occur in the first two bytes of a websocket frame (RFC 6455).
const (
	finalTextFrame = 0x81
	maskedBit      = 0x80
	extendedLength = 126 // two more bytes hold the real length
)

// appendFrame appends a final text frame. A client must mask its frames, so the frame has a mask of zeros, which changes nothing.
func appendFrame(to, text []byte) []byte {
	if len(text) < extendedLength {
		to = append(to, finalTextFrame, maskedBit|byte(len(text)))
	} else {
		to = binary.BigEndian.AppendUint16(append(to, finalTextFrame, maskedBit|extendedLength), uint16(len(text)))
	}
	return append(append(to, 0, 0, 0, 0), text...)
}

// readFrame reads a frame of at most 64 KiB. The text is valid until the next read.
func readFrame(in *bufio.Reader) ([]byte, error) {
	head, err := in.Peek(2)
	if err != nil {
		return nil, err
	}

	// The first byte is the frame's type, and the second its length.
	kind := head[0]
	length := int(head[1])
	skip := 2
	if length == extendedLength {
		head, err = in.Peek(4)
		if err != nil {
			return nil, err
		}
		length = int(binary.BigEndian.Uint16(head[2:]))
		skip = 4
	}
	text, err := in.Peek(skip + length)
	if err != nil {
		return nil, err
	}
	if kind != finalTextFrame {
		return nil, fmt.Errorf("the server sent a frame of kind %#x: %.100q", kind, text)
	}
	_, err = in.Discard(skip + length)
	return text[skip:], err
}
