package rooms

import (
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// Model is what a waiting room must do. It has only lists, and searches them from the start for every
// answer. It follows the documentation of package waitroom.
type Model struct {
	No          uint32
	Stock       *Stock
	ID          string
	Events      []uint32
	Cfg         waitroom.Config
	Seed, Salt  [32]byte
	State       waitroom.State
	Reason      string
	Message     string
	Phase       waitroom.Phase
	Pace, KeyNo uint32
	Eras        []uint32 // the first ticket of each era; a restore from a backup begins a new era
	Since       int64    // since when it has admitted without interruption; 0: it does not admit

	Tickets []*Ticket // ticket n is at index n-1
	Lanes   []*Lane
	Clock   uint64 // counts general admissions; the lanes' turns are scheduled on it

	Invitations []*Invitation // in the order in which they were added

	Listed []uint32 // participants of the draw, in the order of their tickets
	Order  []uint32 // the same, in the order of the draw
	Drawn  int      // how many of Order are known already
	DrawAt int64
	Digest [32]byte

	Credit, CreditAt   int64   // the token bucket that paces admissions, and when it was last refilled
	Admissions, GaveUp []int64 // times of admissions; times at which a holder left the line
	GaveUpNear         []int64 // times at which a holder near the front left
}

// Ticket is a place in a waiting room.
type Ticket struct {
	No       uint32
	ID       [16]byte
	Lane     uint8
	Nights   waitroom.Nights
	State    waitroom.TicketState
	Place    uint32 // in its lane, as far as it is known
	Deadline int64
	Holds    []Hold
}

// Lane has a lane's places and its share of the admissions.
type Lane struct {
	General, Lane      uint64   // the ratio: this lane gets Lane admissions for every General admissions of the general lane
	Base, Served, Last uint64   // the Clock from which its share counts; its admissions since; when the last one was due
	Line               []uint32 // tickets in the order of their places, including those that have left
}

// Hold is a hold of an event.
type Hold struct{ Event, Hold uint32 }

// Stock has the state of the seats for which the rooms admit.
type Stock struct {
	SoldOut map[uint32]bool // events with nothing left
	Ended   map[uint32]bool // events whose sale has ended
	Kept    map[Hold]bool   // holds that are still held
}

// NewStock returns a stock in which every event has seats left.
func NewStock() *Stock { return &Stock{map[uint32]bool{}, map[uint32]bool{}, map[Hold]bool{}} }

// Left implements waitroom.Inventory.
func (s *Stock) Left(event uint32, _ int64) bool { return !s.SoldOut[event] && !s.Ended[event] }

// Over implements waitroom.Inventory.
func (s *Stock) Over(event uint32, _ int64) bool { return s.Ended[event] }

// Held implements waitroom.Inventory.
func (s *Stock) Held(event, hold uint32) bool { return s.Kept[Hold{event, hold}] }

func newModelRoom(no uint32, stock *Stock, now int64, c *waitroom.OpenRoom) *Model {
	m := &Model{
		No: no, Stock: stock, ID: c.ID, Events: []uint32{c.Event}, Cfg: c.Config, Seed: c.Seed, Pace: c.Config.NewPerMinute, KeyNo: 1,
		Eras: []uint32{0}, CreditAt: now, Lanes: []*Lane{{}},
	}
	m.Credit = m.creditCap()
	for _, t := range c.Config.Tiers {
		m.Lanes = append(m.Lanes, &Lane{General: uint64(t.General), Lane: uint64(t.Lane)})
	}
	m.openIfDue(now)
	return m
}

func (m *Model) clone(stock *Stock) *Model {
	c := *m
	c.Stock, c.Tickets, c.Lanes = stock, nil, nil
	for _, t := range m.Tickets {
		u := *t
		u.Holds = slices.Clone(t.Holds)
		c.Tickets = append(c.Tickets, &u)
	}
	for _, l := range m.Lanes {
		k := *l
		k.Line = slices.Clone(l.Line)
		c.Lanes = append(c.Lanes, &k)
	}
	c.Events, c.Eras, c.Admissions, c.GaveUp = slices.Clone(m.Events), slices.Clone(m.Eras), slices.Clone(m.Admissions), slices.Clone(m.GaveUp)
	c.GaveUpNear = slices.Clone(m.GaveUpNear)
	c.Invitations = nil
	for _, v := range m.Invitations {
		w := *v
		c.Invitations = append(c.Invitations, &w)
	}
	return &c
}

func (m *Model) ticket(n uint32) *Ticket {
	if n == 0 || int(n) > len(m.Tickets) {
		return nil
	}
	return m.Tickets[n-1]
}

// newest returns the latest ticket of a holder.
func (m *Model) newest(id [16]byte) *Ticket {
	for i := len(m.Tickets) - 1; i >= 0; i-- {
		if m.Tickets[i].ID == id {
			return m.Tickets[i]
		}
	}
	return nil
}

func (t *Ticket) live() bool {
	switch t.State {
	case waitroom.InLobby, waitroom.Waiting, waitroom.Admitted, waitroom.InShop:
		return true
	}
	return false
}

func (t *Ticket) inside() bool {
	return t.State == waitroom.Admitted || t.State == waitroom.InShop
}

func (m *Model) count(in ...waitroom.TicketState) (n int) {
	for _, t := range m.Tickets {
		if slices.Contains(in, t.State) {
			n++
		}
	}
	return n
}

// isPossible reports whether something is left of the events that a ticket is for.
func (m *Model) isPossible(t *Ticket) bool {
	for i, e := range m.Events {
		if (t.Nights.Set() == 0 || t.Nights.Set()>>i&1 == 1) && m.Stock.Left(e, 0) {
			return true
		}
	}
	return false
}

// over reports whether the sales of all these events have ended.
func (m *Model) over(n waitroom.Nights) bool {
	for i, e := range m.Events {
		if (n.Set() == 0 || n.Set()>>i&1 == 1) && !m.Stock.Ended[e] {
			return false
		}
	}
	return true
}

func (m *Model) end(t *Ticket, as waitroom.TicketState) {
	t.State, t.Deadline, t.Holds = as, 0, nil
}
