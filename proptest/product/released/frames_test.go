//go:build slow && !race

package released

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/proptest/process"
)

// epochBytes is how long the random part of a binary snapshot is.
const epochBytes = 16

// frames subscribes to an event, a hold and a place in a queue, changes each, and compares what both
// servers send, in both subprotocols.
func (p *pair) frames() error {
	for i, protocol := range []string{"usher.v1.json", "usher.v1.bin"} {
		before, err := p.old.listen(protocol, i)
		if err != nil {
			return fmt.Errorf("the released binary, %s: %w", protocol, err)
		}
		after, err := p.now.listen(protocol, i)
		if err != nil {
			return fmt.Errorf("%s: %w", protocol, err)
		}
		for i, f := range before {
			what := fmt.Sprintf("%s, frame %d", protocol, i+1)
			switch now := after[i]; {
			case f.kind != now.kind:
				p.missing("%s: %q, was %q", what, now.data, f.data)
			case f.kind == websocket.TextMessage:
				p.compare(what, f.data, now.data)
			case !sameButForEpoch(f.data, now.data):
				p.missing("%s: %x, was %x", what, now.data, f.data)
			}
		}
	}
	p.asked["GET /v1/live"] = true
	return nil
}

type frame struct {
	kind int
	data []byte
}

// listen returns the frames that answer each step: a subscription, then a change.
func (s *server) listen(protocol string, run int) (all []frame, err error) {
	dialer := websocket.Dialer{Subprotocols: []string{protocol}, HandshakeTimeout: process.Timeout}
	ws, res, err := dialer.Dial("ws"+strings.TrimPrefix(s.API, "http")+"/v1/live", nil)
	if err != nil {
		return nil, err
	}
	defer ws.Close()
	if got := res.Header.Get("Sec-WebSocket-Protocol"); got != protocol {
		return nil, fmt.Errorf("the subprotocol is %q", got)
	}
	read := func() error {
		if err := ws.SetReadDeadline(time.Now().Add(process.Timeout)); err != nil {
			return err
		}
		kind, data, err := ws.ReadMessage()
		all = append(all, frame{kind, data})
		return err
	}
	for _, step := range []struct {
		frame string
		call  *call
	}{
		{frame: `{"id":1,"subscribe":{"event_id":"{event_id}"}}`},
		{call: &call{method: "POST", path: "/v1/reservations", body: fmt.Sprintf(`{"event_id":"{event_id}","seat_ids":["A-%d"],"holder_id":"eve"}`, 3+run), keep: map[string]string{"hold_id": "hold_id"}}},
		{frame: `{"id":1,"unsubscribe":{"event_id":"{event_id}"}}`},
		{frame: `{"id":2,"subscribe":{"hold_id":"{hold_id}"}}`},
		{call: &call{method: "DELETE", path: "/v1/reservations/{hold_id}"}},
		// An open room would admit the place sometimes before its subscription, and sometimes after.
		{call: &call{method: "PATCH", path: "/v1/events/{gated}/room", body: `{"state":"paused"}`, until: `"paused"`}},
		{call: &call{method: "POST", path: "/v1/events/{gated}/queue", body: fmt.Sprintf(`{"holder_id":"eve-%d"}`, run), keep: map[string]string{"ticket": "ticket"}}},
		{frame: `{"id":3,"subscribe":{"ticket":"{ticket}"}}`},
		{frame: `{"id":4,"subscribe":{"event_id":"none:2099-01-01"}}`},
	} {
		if step.call != nil {
			if _, err := s.askUntil(step.call); err != nil {
				return nil, err
			}
		} else if err := ws.WriteMessage(websocket.TextMessage, []byte(s.fill(step.frame))); err != nil {
			return nil, err
		}
		if step.call != nil && strings.Contains(step.call.path, "{gated}") {
			continue // nobody listens to it yet
		}
		if err := read(); err != nil {
			return nil, fmt.Errorf("after %s%+v: %w", step.frame, step.call, err)
		}
	}
	return all, nil
}

// sameButForEpoch compares binary frames of equal seats.
func sameButForEpoch(a, b []byte) bool {
	if len(a) != len(b) {
		return false
	}
	first := 0
	for first < len(a) && a[first] == b[first] {
		first++
	}
	return bytes.Equal(a[min(len(a), first+epochBytes):], b[min(len(b), first+epochBytes):])
}
