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

// apiLoad simulates clients of the API, each a goroutine with one connection. To cost little, they assemble requests from
// prepared text, and read only the id, the status and the seats of a response.
type apiLoad struct {
	*stage
	*load
	address string
	headers string      // for each request that is not a buyer's own, with line ends
	tls     *tls.Config // nil: plain HTTP
	resume  bool        // clients resume their TLS sessions

	sale *apiSale   // nil without --real
	wave []apiBuyer // with --real: the admitted buyers of the current event

	dry bool // for httpLimit: grants are not recorded

	// Sums over all apiCallers.
	claims  int64
	faults  faults
	soldOut bool
}

// apiCaller claims seats over a connection until the time is up or something fails.
type apiCaller interface {
	call(l *apiLoad, c net.Conn, w worker) error
}

func (l *apiLoad) run(ctx context.Context, d time.Duration, clients int, way apiCaller) (*apiSpeed, error) {
	l.load = &load{}
	work := func(ctx context.Context, w worker) error { return l.client(ctx, d, way, w) }
	runWorkers := func(limit time.Duration) { l.Run(ctx, clients, limit, work) }
	if l.sale == nil {
		l.Take(int(l.claims)) // skips the seats that earlier ways have sold
		runWorkers(d)
		l.soldOut = l.SoldOut(l.load)
	} else if err := l.runWaves(ctx, d, way, runWorkers); err != nil {
		return nil, err
	}

	t := l.Totals()
	l.claims += t.Wins
	l.faults.AddErrors(l.load)
	return &apiSpeed{ClaimsPerSecond: t.WinsPerSecond, Latency: t.Won, CPUPerClaim: microsEach(l.CPU, t.Wins), Claims: t.Wins, Duration: t.Seconds}, nil
}

// runWaves runs waves of real buyers for d. Only the claims are timed, not admitting the buyers or checking their seats.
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

		// The time may have run out within the wave.
		handedOut := l.Rewind()
		served := l.wave[:min(handedOut, len(l.wave))]
		if l.Err() == nil {
			pprof.Do(ctx, pprof.Labels("phase", "admit"), func(context.Context) { l.Fail(l.sale.record(served)) })
		}
	}
	return nil
}

// client calls until the run ends. It reconnects only if each claim has a new TLS handshake.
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

// connect leaves the TLS handshake to the first write, and so to that claim's latency.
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

type apiClaim struct {
	event *Event
	seat  int
	buyer *apiBuyer // of a real claim, instead of event and seat
}

// claim appends the body of the next claim. It returns false if the time is up or all seats are sold.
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

func appendPost(to []byte, path, headers string, body []byte) []byte {
	to = append(append(to, "POST "...), path...)
	to = append(append(to, " HTTP/1.1\r\nHost: localhost\r\n"...), headers...)
	to = append(to, "Content-Type: application/json\r\nContent-Length: "...)
	to = strconv.AppendInt(to, int64(len(body)), 10)
	return append(append(to, "\r\n\r\n"...), body...)
}

// callBytes is room for a real claim in a batch or a frame, so that buffers need not grow while the clock runs.
const callBytes = 768

// appendCall appends the next claim as a call of a batch or a frame. It returns false if the run has ended.
func (l *apiLoad) appendCall(to []byte, id int) ([]byte, apiClaim, bool) {
	to = strconv.AppendInt(append(to, `{"id":`...), int64(id), 10)
	to, claim, ok := l.claim(append(to, `,"call":"POST /v1/reservations","body":`...))
	if claim.buyer != nil {
		to = append(to, claim.buyer.fields...)
	}
	return append(to, '}'), claim, ok
}

var idField, statusField, seatsField = []byte(`{"id":`), []byte(`,"status":`), []byte(`seat_ids":[`)

// readResponse reads the start of the first response in text.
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

func leadingNumber(text []byte) (n int, rest []byte) {
	for len(text) > 0 && text[0] >= '0' && text[0] <= '9' {
		n = 10*n + int(text[0]-'0')
		text = text[1:]
	}
	return n, text
}

type batchCaller struct{ size int }

func (b batchCaller) call(l *apiLoad, c net.Conn, w worker) error {
	in := bufio.NewReaderSize(c, 4<<10)
	claims := make([]apiClaim, b.size)
	out := make([]byte, 0, b.size*callBytes)
	body := make([]byte, 0, b.size*callBytes)
	var res Response
	for {
		begun := time.Now()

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

type socketCaller struct{ inFlight int }

func (s socketCaller) call(l *apiLoad, c net.Conn, w worker) error {
	in := bufio.NewReaderSize(c, 64<<10)
	if err := l.openWebsocket(c, in); err != nil {
		return err
	}

	// The id of a call is its index in claims and begun.
	claims := make([]apiClaim, s.inFlight)
	unanswered := 0
	begun := make([]time.Time, s.inFlight)
	now := time.Now()
	out := make([]byte, 0, s.inFlight*callBytes)
	frame := []byte(nil)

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
		// Write only when no more responses are waiting, so that many frames share a system call.
		if in.Buffered() == 0 && len(out) > 0 {
			if _, err := c.Write(out); err != nil {
				return err
			}
			out = out[:0]
		}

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

const (
	finalTextFrame = 0x81
	maskedBit      = 0x80
	extendedLength = 126 // two more bytes hold the real length
)

// appendFrame appends a final text frame. A client must mask its frames (RFC 6455), so it has a mask of zeros, which changes nothing.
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
