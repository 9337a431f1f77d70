package crowd

import (
	"context"
	"fmt"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
)

// This file simulates the buyers with which usher bench crowd measures the cost of claims alone. A share is the set of simulated
// people in this process.

// claimant is an admitted buyer who does nothing but claim, over a connection of its own.
type claimant struct {
	do        func(call) ([]byte, error) // makes a call over the connection, and returns the body of the response
	admission string                     // the admission token
}

// enter opens a connection for an admitted person, and fetches their admission token over it.
func (s *share) enter(p *person, overWebsocket bool) error {
	p.claimant = &claimant{}
	if overWebsocket {
		const atFront = true // of the line, since the person is admitted
		ws, err := s.openSocket(p, atFront)
		if err != nil {
			return err
		}
		context.AfterFunc(s.ctx, func() { ws.Close() })
		send(ws, []byte(p.authRequest()))
		p.claimant.do = func(c call) ([]byte, error) { return callAndWait(ws, c) }
	} else {
		conn := &httpConn{share: s}
		context.AfterFunc(s.ctx, conn.close)
		p.claimant.do = func(c call) ([]byte, error) { return conn.do(p.token, c) }
	}
	position, err := p.claimant.do(p.positionCall())
	p.claimant.admission = string(field(position, `"admission_token":`))
	s.record(func(t *tally) { t.Connections++ })
	return err
}

// keepClaiming lets perSecond more people claim each second, however slow the responses, with up to Callers calls in flight. People
// are numbered across all load processes. s.first(n) returns this process's people among the first n, and s.portion(n) counts them.
func (s *share) keepClaiming(perSecond, seconds int) error {
	start := time.Now()

	// Find the people who claim in this call: those with the numbers in [from, to). Skip the first s.Connected people, who only watch,
	// and the next s.paced, who have claimed in earlier calls.
	from := s.Connected + s.paced
	to := from + perSecond*seconds
	s.paced += perSecond * seconds
	claimants := s.first(to)[s.portion(from):]
	return s.each(claimants, func(p *person) error {
		due := time.Duration(p.No-from+1) * time.Second / time.Duration(perSecond)
		cli.Sleep(s.ctx, due-time.Since(start))
		return s.claim(p)
	})
}

// claim has the person claim a pair of seats that nobody else asks for. The pairs of consecutive people are far apart in the chart.
func (s *share) claim(p *person) error {
	const attempt = 1
	seat := buyer.PairsOf(s.Seats).Seat(p.No)
	hold, err := p.claimant.do(s.claimCall(p, p.claimant.admission, seat, attempt))
	if err == nil {
		_, err = s.granted(p, hold)
	}
	return err
}

// callAndWait sends a call over a websocket, and returns the body of its response. It skips other replies, unless they are errors.
func callAndWait(ws *websocket.Conn, c call) ([]byte, error) {
	send(ws, c.frame(callID))
	if err := ws.SetReadDeadline(time.Now().Add(bench.CallTimeout)); err != nil {
		return nil, err
	}
	for {
		var r reply
		switch err := ws.ReadJSON(&r); {
		case err != nil:
			return nil, err
		case r.Error != nil:
			return nil, fmt.Errorf("request %d on a websocket: %s", r.ID, r.Error.Code)
		case r.ID == callID && r.Status/100 != 2:
			return nil, c.rejected(r.Status, r.Body)
		case r.ID == callID:
			return r.Body, nil
		}
	}
}
