//go:build slow

package cluster

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/process"
)

// verifyStakes asks a node for every acknowledged hold and booking.
func (c *cluster) verifyStakes(l *load, n *process.Node) {
	c.T.Helper()
	var readers errgroup.Group
	readers.SetLimit(clusterClients)
	var mu sync.Mutex
	lost := 0
	for _, s := range l.stakes {
		readers.Go(func() error {
			if err := c.verifyStake(n, s); err != nil {
				mu.Lock()
				defer mu.Unlock()
				lost++
				if lost <= 10 {
					c.T.Errorf("node %s: acknowledged as %+v: %v", n.ID, *s, err)
				}
			}
			return nil
		})
	}
	_ = readers.Wait() // the readers report errors to t
	if lost > 10 {
		c.T.Errorf("node %s: %d of %d holds and bookings are not as they were acknowledged", n.ID, lost, len(l.stakes))
	}
}

func (c *cluster) verifyStake(n *process.Node, s *stake) error {
	status, err := c.readStake(n, s)
	if err != nil {
		return err
	}
	return s.mayBe(status)
}

// absent is the status of a stake that a node does not know.
const absent = "absent"

// readStake asks a node for the status of a stake. Everything else about the stake has to be unchanged.
func (c *cluster) readStake(n *process.Node, s *stake) (status string, err error) {
	var h struct {
		process.Hold
		SoldAs string `json:"booking_id"`
	}
	switch err := n.Public().Read("/v1/reservations/"+s.hold, &h); {
	case errors.Is(err, process.ErrNotFound):
		return absent, nil
	case err != nil:
		return "", err
	case h.Token != s.token || h.EventID != s.event || h.HolderID != s.holder || !slices.Equal(h.SeatIDs, s.seats):
		return "", fmt.Errorf("the hold is now %+v", h)
	case s.late && h.Status == "released":
		return h.Status, nil // the stay was undone before it had all its nights
	case !slices.EqualFunc(h.Items, s.nights, process.Night.Equal):
		return "", fmt.Errorf("the hold is now %+v", h)
	case h.Status != "booked" || s.booking == "":
		return h.Status, nil
	}
	var b struct {
		HoldID  string          `json:"hold_id"`
		SeatIDs []string        `json:"seat_ids"`
		Items   []process.Night `json:"items"`
		Status  string          `json:"status"`
	}
	booking := s.booking
	if s.soldAnew {
		booking = h.SoldAs
	}
	if err := n.Public().Read("/v1/bookings/"+booking, &b); err != nil {
		return "", err
	}
	if b.HoldID != s.hold || !slices.Equal(b.SeatIDs, s.seats) || !slices.EqualFunc(b.Items, s.nights, process.Night.Equal) {
		return "", fmt.Errorf("the booking is now %+v", b)
	}
	return b.Status, nil
}

// mayBe returns an error unless the status is the last acknowledged one, or the one that a later call
// without a response asked for.
func (s *stake) mayBe(status string) error {
	if status != s.status && status != s.perhaps {
		return fmt.Errorf("it is now %s", status)
	}
	return nil
}

// keys returns the seats that a stake has, as event and seat.
func (s *stake) keys() []string {
	if len(s.nights) == 0 {
		return keysOf([]process.Night{{EventID: s.event, SeatIDs: s.seats}})
	}
	return keysOf(s.nights)
}

// tokens returns all fencing tokens of a stake, with their events.
func (s *stake) tokens() []string {
	if len(s.nights) == 0 {
		return []string{fmt.Sprint(s.event, " ", s.token)}
	}
	var all []string
	for _, n := range s.nights {
		all = append(all, fmt.Sprint(n.EventID, " ", n.Token))
	}
	return all
}
