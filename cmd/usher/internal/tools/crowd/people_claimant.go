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

// claimant is an admitted buyer who does nothing but claim, over a connection of its own.
type claimant struct {
	do        func(call) ([]byte, error)
	admission string
}

func (s *share) enter(p *person, overWebsocket bool) error {
	p.claimant = &claimant{}
	if overWebsocket {
		const atFront = true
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

// keepClaiming lets perSecond more people of the whole crowd claim each second, however slow the responses.
func (s *share) keepClaiming(perSecond, seconds int) error {
	start := time.Now()

	// The first s.Connected people only watch, and the next s.paced have already claimed.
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

// claim asks for a pair of seats that nobody else wants.
func (s *share) claim(p *person) error {
	const attempt = 1
	seat := buyer.PairsOf(s.Seats).Seat(p.No)
	hold, err := p.claimant.do(s.claimCall(p, p.claimant.admission, seat, attempt))
	if err == nil {
		_, err = s.granted(p, hold)
	}
	return err
}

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
