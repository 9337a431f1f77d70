//go:build linux

package load

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// Usher measures three nodes, whose leader the clients call. A room is a seat, a night is an event, and a stay is a span.
func (s Stays) Usher(name string, over Transport) *Load {
	measure := func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		nodes, err := lab.Nodes(ctx, "usher", 3)
		if err != nil {
			return Figures{}, err
		}
		if err := importChart(ctx, lab, "http://"+nodes[0].Addr, "hotel", s.Rooms); err != nil {
			return Figures{}, err
		}
		leader, err := findLeader(ctx, nodes)
		if err != nil {
			return Figures{}, err
		}
		h := &usherHotel{Stays: s, addr: leader.Addr, over: over}
		defer h.disconnect()
		var f Figures
		err = shop{servers: nodes, leader: leader}.profiled(lab.Profiles, func() (err error) {
			f, err = s.sell(ctx, h, nodes, d)
			return err
		})
		return f, err
	}
	return &Load{Name: name, Programs: []string{"usher"}, measure: measure}
}

type usherHotel struct {
	Stays
	addr   string
	over   Transport
	conns  []*usherConn
	opened int      // how many hotels were opened, which makes their ids distinct
	nights []string // the ids of the current hotel's events
}

// createdAtOnce lets the creation of nights share the cluster's disk writes.
const createdAtOnce = 64

func (u *usherHotel) open(ctx context.Context) error {
	u.opened++
	u.nights = make([]string, u.Nights)
	var creating errgroup.Group
	creating.SetLimit(createdAtOnce)
	for night := range u.Nights {
		creating.Go(func() (err error) {
			u.nights[night], err = u.createNight(ctx, night)
			return err
		})
	}
	if err := creating.Wait(); err != nil {
		return err
	}

	// The node may have closed connections that were idle in the meantime.
	u.disconnect()
	for range u.Connections {
		c, err := dialUsher(ctx, u.addr, u.over)
		if err != nil {
			return err
		}
		u.conns = append(u.conns, c)
	}
	return nil
}

func (u *usherHotel) disconnect() {
	for _, c := range u.conns {
		c.Close()
	}
	u.conns = nil
}

func (u *usherHotel) createNight(ctx context.Context, night int) (string, error) {
	date := time.Date(2099, time.January, 1+night, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
	spec := fmt.Sprintf(`{"venue_id":"hotel-%d","series":"hotel-%[1]d","event_date":%q,"chart_id":"hotel",`+
		`"prices":{"seat":{"amount":10000,"currency":"EUR"}}}`, u.opened, date)
	return postEvent(ctx, u.addr, spec)
}

func (u *usherHotel) claim(_ context.Context, connection int, stays []stay) ([]int, error) {
	rooms := make([]int, len(stays))
	request := func(to []byte, i int) []byte { return u.appendClaim(to, stays[i]) }
	err := u.conns[connection].post("/v1/reservations", len(stays), request, func(i, status int, body []byte) (err error) {
		rooms[i], err = roomIn(status, body)
		return err
	})
	return rooms, err
}

func (u *usherHotel) appendClaim(to []byte, s stay) []byte {
	to = fmt.Appendf(to, `{"event_id":"%s","through":"%s","holder_id":"%s","ttl_seconds":%d,`,
		u.nights[s.first], u.nights[s.last], s.holder, int(buyer.HoldTTL.Seconds()))
	if u.Search {
		return append(to, `"best":{"quantity":1}}`...)
	}
	return fmt.Appendf(to, `"seat_ids":["%d"]}`, s.room)
}

// roomIn returns the room in a response, or noRoom if the claim has lost. To save CPU time, it does not parse the JSON.
func roomIn(status int, body []byte) (int, error) {
	if status == http.StatusConflict && bytes.Contains(body, []byte(`"seats_unavailable"`)) {
		return noRoom, nil
	}
	room, err := strconv.Atoi(string(between(body, `"seat_ids":["`, `"]`)))
	if err != nil || status != http.StatusCreated {
		return 0, fmt.Errorf("a claim got %d: %.300s", status, body)
	}
	return room, nil
}

func (u *usherHotel) taken(ctx context.Context) (taken []roomNight, _ error) {
	for night, id := range u.nights {
		rooms, err := seatStates(ctx, "http://"+u.addr+"/v1/events/"+id+"/seats?format=packed&consistency=leader", "", u.Rooms)
		if err != nil {
			return nil, err
		}
		for room := range rooms {
			if rooms[room] != seatFree {
				taken = append(taken, roomNight{room, night})
			}
		}
	}
	return taken, nil
}
