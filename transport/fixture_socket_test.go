package transport

import (
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/apicheck"
	"github.com/usherhq/usher/transport/internal/live"
)

// client is a websocket client that keeps the seat map of one event. It is strict: a delta that does not begin at the
// client's version fails the test, and so does a frame that asyncapi.json does not describe.
type client struct {
	*testServer
	seatMap
	ws     *websocket.Conn
	frames *apicheck.Socket
}

// seatMap is what a client knows of an event.
type seatMap struct {
	epoch   string
	version uint64
	status  []engine.SeatStatus
	areas   map[int]int // free places
}

// bothProtocols runs a test in a bubble, once for each subprotocol.
func bothProtocols(t *testing.T, test func(t *testing.T, protocol string)) {
	for _, p := range []string{live.ProtocolJSON, live.ProtocolBin} {
		t.Run(p, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, p) }) })
	}
}

func (h *testServer) dial(protocol string, headers ...string) *client {
	h.Helper()
	c, status := h.tryDial(protocol, headers...)
	if c == nil {
		h.Fatalf("the websocket was rejected with %d", status)
	}
	return c
}

// tryDial returns the status of the handshake, and a client if it succeeded.
func (h *testServer) tryDial(protocol string, headers ...string) (*client, int) {
	h.Helper()
	h.settle()
	d := websocket.Dialer{NetDialContext: h.carrier.DialContext, Subprotocols: strings.Fields(protocol)}
	if secure := h.carrier.TLSClientConfig; secure != nil {
		d.TLSClientConfig = &tls.Config{RootCAs: secure.RootCAs}
	}
	ws, res, err := d.Dial("ws"+strings.TrimPrefix(h.url, "http")+"/v1/live", headerOf(headers))
	if res == nil {
		h.Fatal(err)
	}
	if err != nil {
		return nil, res.StatusCode
	}
	h.Cleanup(func() { ws.Close() })
	if got := ws.Subprotocol(); got != strings.Split(protocol, " ")[0] {
		h.Errorf("subprotocol %q, want %q", got, protocol)
	}
	return &client{testServer: h, ws: ws, frames: describedLive().Open()}, res.StatusCode
}

// dialStatus checks the status of a handshake.
func (h *testServer) dialStatus(want int, protocol string, headers ...string) {
	h.Helper()
	if _, status := h.tryDial(protocol, headers...); status != want {
		h.Errorf("a websocket with %q %q: got %d, want %d", protocol, headers, status, want)
	}
}

// follower returns a client that has subscribed to the test event with the id 1, and has its seat map.
func (h *testServer) follower(protocol string) *client {
	h.Helper()
	c := h.dial(protocol)
	c.subscribe(1)
	c.readSeats()
	return c
}

// reconnect returns a new client with c's seat map, which has asked for the changes since.
func (c *client) reconnect(id int) *client {
	c.Helper()
	next := c.dial(c.ws.Subprotocol())
	next.seatMap = c.seatMap
	next.resume(id)
	return next
}

func (c *client) send(format string, args ...any) {
	c.Helper()
	c.settle()
	frame := fmt.Appendf(nil, format, args...)
	c.frames.Sent(frame)
	if err := c.ws.WriteMessage(websocket.TextMessage, frame); err != nil {
		c.Fatal(err)
	}
}

func (c *client) subscribe(id int) {
	c.send(`{"id":%d,"subscribe":{"event_id":%q}}`, id, testEventID)
}

// resume subscribes with the client's version, to get only the changes since.
func (c *client) resume(id int) {
	c.send(`{"id":%d,"subscribe":{"event_id":%q,"since":{"epoch":%q,"version":%d}}}`, id, testEventID, c.epoch, c.version)
}

// follow subscribes to a hold_id, entry_id or ticket, and returns its first state.
func (c *client) follow(id int, kind, subject string) reply {
	c.Helper()
	c.send(`{"id":%d,"subscribe":{%q:%q}}`, id, kind, subject)
	return c.response(id, map[string]string{"hold_id": "hold", "entry_id": "waitlist", "ticket": "queue"}[kind])
}

func (c *client) unsubscribe(id int, kind, subject string) {
	c.Helper()
	c.send(`{"id":%d,"unsubscribe":{%q:%q}}`, id, kind, subject)
	c.response(id, "ok")
}

func (c *client) read() reply {
	c.Helper()
	m, err := c.tryRead()
	if err != nil {
		c.Fatal(err)
	}
	return m
}

func (c *client) tryRead() (reply, error) {
	_ = c.ws.SetReadDeadline(time.Now().Add(2 * time.Minute)) // only ends a test that hangs
	kind, data, err := c.ws.ReadMessage()
	m := reply{t: c.T, about: "a frame"}
	if err != nil {
		return m, err
	}
	if kind == websocket.BinaryMessage {
		m.bin = new(must(ParseBinFrame(data)))
		return m, nil
	}
	m.body = data
	m.parse()
	if err := c.frames.Got(data); err != nil {
		c.Errorf("asyncapi.json: %v", err)
	}
	code := m.str("error.code")
	return m.require(code == "" || described().SeeError(code), "the code is not described"), nil
}

// response reads the next frame, which must respond to the request with this id, and returns its member of this name.
func (c *client) response(id int, name string) reply {
	c.Helper()
	return c.read().field("id", id).part(name)
}

// rejected reads the next frame, which must be an error for the request with this id.
func (c *client) rejected(id int, code string) reply {
	c.Helper()
	return c.response(id, "error").field("code", code).present("message")
}

// next reads the next frame, which must not respond to a request, and returns its member of this name.
func (c *client) next(name string) reply {
	c.Helper()
	return c.read().field("id", nil).part(name)
}

// skipTo reads frames until one has a value at a path.
func (c *client) skipTo(path string, want any) reply {
	c.Helper()
	for {
		if m := c.read(); m.str(path) == fmt.Sprint(want) {
			return m
		}
	}
}

// ask sends a frame, and returns the next response to a call.
func (c *client) ask(format string, args ...any) reply {
	c.Helper()
	c.send(format, args...)
	return c.readReply()
}

func (c *client) readReply() reply {
	c.Helper()
	for {
		if m := c.read(); m.at("status") != nil {
			return replyInFrame(c.T, m.body)
		}
	}
}

// checkQuiet fails the test if the server sends anything within two seconds of the bubble's time. It does not let a read time
// out, which would break the websocket. It sends a request instead, whose response must be the next frame.
func (c *client) checkQuiet() {
	c.Helper()
	time.Sleep(2 * time.Second)
	c.unsubscribe(99, "event_id", "none")
}

// closedWith reads until the server closes the websocket, and checks the close code.
func (c *client) closedWith(code int) {
	c.Helper()
	for {
		if _, err := c.tryRead(); websocket.IsCloseError(err, code) {
			return
		} else if err != nil {
			c.Fatalf("ended with %v, want the close code %d", err, code)
		}
	}
}

// readSeats reads the next frame, which must be about seats or areas, and applies it.
func (c *client) readSeats() reply {
	c.Helper()
	m := c.read()
	if !c.apply(m) {
		c.Fatalf("got %s, want seats", m.body)
	}
	return m
}

// until applies frames until the client has reached a version.
func (c *client) until(version uint64) {
	c.Helper()
	for c.version < version {
		c.apply(c.read())
	}
}

// apply updates the client's seat map from a frame. It returns false for frames that are not about seats.
func (c *client) apply(m reply) bool {
	c.Helper()
	var f struct {
		Snapshot *struct {
			Epoch   string
			Version uint64
			Seats   []byte
			Areas   [][2]int
		}
		Delta, Areas *struct {
			From  *uint64
			To    uint64
			Seats [][2]uint32
			Areas [][2]int
		}
	}
	if m.bin == nil {
		m.decode(&f)
	}
	switch {
	case m.bin != nil && m.bin.Delta != nil:
		c.advance(*m.bin.Delta)
	case m.bin != nil:
		c.load(hex.EncodeToString(m.bin.Epoch[:]), m.bin.Version, m.bin.Packed)
	case f.Snapshot != nil:
		c.load(f.Snapshot.Epoch, f.Snapshot.Version, f.Snapshot.Seats)
		c.setAreas(f.Snapshot.Areas)
	case f.Delta != nil:
		d := engine.Delta{From: *f.Delta.From, To: f.Delta.To}
		for _, s := range f.Delta.Seats {
			d.Seats = append(d.Seats, engine.SeatChange{Seat: s[0], Status: engine.SeatStatus(s[1])})
		}
		c.advance(d)
		c.setAreas(f.Delta.Areas)
	case f.Areas != nil:
		m.require(f.Areas.To == c.version && (f.Areas.From == nil || *f.Areas.From < f.Areas.To), "the client is at %d", c.version)
		c.setAreas(f.Areas.Areas)
	default:
		return false
	}
	return true
}

func (c *client) load(epoch string, version uint64, packed []byte) {
	c.seatMap = seatMap{epoch: epoch, version: version, areas: map[int]int{}}
	for i := range 4 * len(packed) {
		c.status = append(c.status, engine.SeatStatus(packed[i/4]>>(2*(i%4)))&3)
	}
}

func (c *client) setAreas(areas [][2]int) {
	for _, a := range areas {
		c.areas[a[0]] = a[1]
	}
}

func (c *client) advance(d engine.Delta) {
	c.Helper()
	if d.From != c.version || d.To <= d.From {
		c.Errorf("a delta from %d to %d for a client at %d", d.From, d.To, c.version)
	}
	for i, s := range d.Seats {
		if i > 0 && s.Seat <= d.Seats[i-1].Seat {
			c.Errorf("seats of a delta do not ascend: %v", d.Seats)
		}
		c.status[s.Seat] = s.Status
	}
	c.version = d.To
}

// catchUp applies frames until the client has the test event's version. It must then have the event's seat map.
func (c *client) catchUp() {
	c.Helper()
	m := must(c.engine.SeatMap(c.Context(), testEventID, 0))
	c.until(m.Version)
	if c.epoch != m.Epoch || c.version != m.Version {
		c.Errorf("client at %s %d, event at %s %d", c.epoch, c.version, m.Epoch, m.Version)
	}
	for i := range m.Seats {
		if c.status[i] != m.Status(i) {
			c.Errorf("seat %d is %v for the client, and %v in the engine", i, c.status[i], m.Status(i))
		}
	}
}
