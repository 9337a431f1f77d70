package rooms

import (
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

func (g *group) sawIf(happened bool, what string) {
	if happened {
		g.seen[what]++
	}
}

// Model says what one waiting room must do, following the documentation of package waitroom. It is deliberately naive: it keeps
// only lists, and searches them for every result. Times are in Unix milliseconds.
//
// Each ticket waits in a lane, the general one (0) or a priority tier's. An admitted ticket is inside until it ends.
type Model struct {
	*group
	No         uint32
	General    uint32 // equals No unless the room is a channel's line
	Channel    string // empty: it is a general room
	ID         string
	Events     []uint32
	Cfg        waitroom.Config
	Seed, Salt [32]byte

	State       waitroom.State
	Reason      string
	Message     string
	Phase       waitroom.Phase
	Pace, KeyNo uint32 // admissions a minute; a counter that rises with each new key
	Pacing      waitroom.Pacing
	Eras        []uint32 // the first ticket of each era; a restore from a backup begins a new era
	Since       int64    // since when it has admitted without interruption; 0 while stopped

	Tickets []*Ticket // ticket n is at index n-1
	Lanes   []*Lane
	Clock   uint64 // counts general admissions; the lanes' turns are scheduled on it

	Invitations []*Invitation // in the order in which they were added

	TakesRequests bool
	Names         waitroom.Names // the seat categories that requests may name

	Listed []uint32 // participants of the draw, in the order of their tickets
	Order  []uint32 // the same, in the order of the draw
	Drawn  int      // how many of Order are revealed
	DrawAt int64    // when the draw began, or 0 if there was none
	Digest [32]byte // the hash of the participants' ids

	Shuffled bool             // the draw has had its first step; until then Order is that of Listed
	Entropy  waitroom.Entropy // that of the first step

	Credit, CreditAt   int64   // the token bucket that paces admissions, and when it was last refilled
	Admissions, GaveUp []int64 // times of admissions; times at which a holder left the line
	GaveUpNear         []int64 // times at which a holder near the front left
}

type Ticket struct {
	No       uint32
	ID       [16]byte
	Lane     uint8
	Nights   waitroom.Nights // the wanted events, as bits by their index in Model.Events
	State    waitroom.TicketState
	Position uint32 // in its lane, as far as it is known
	Deadline int64  // when its admission or session ends
	Holds    []Hold
	Request  waitroom.Request
	Offer    waitroom.Offer
	Mailed   bool // the holder wants mail on admission

	Successor uint32 // the ticket that has taken over its position; 0: none

	Session    uint64 // the browser that its admission is bound to; 0: none
	SessionEnd int64  // once the session has begun: the latest that Deadline can become
}

type Lane struct {
	General, Lane      uint64   // the ratio: this lane gets Lane admissions for every General admissions of the general lane
	Base, Served, Last uint64   // since Clock was Base, the lane has had Served admissions; the last was due at Last
	Line               []uint32 // tickets in the order of their positions, including those that have left
}

type group struct {
	stock  *Stock
	models []*Model
	now    int64
	worked int // the work spent on offers in this log entry
	shares int // how many rooms share the budget of this step; 0 outside one
	seen   property.Tally
	packed map[waitroom.PackedRequest]waitroom.Request // so that the model does not rely on Unpack
}

func newModelRoom(g *group, c *waitroom.OpenRoom) *Model {
	no := uint32(len(g.models))
	now := g.now
	m := &Model{
		group: g, No: no, General: no, ID: c.ID, Events: []uint32{c.Event}, Cfg: c.Config, Seed: c.Seed, KeyNo: 1,
		Eras: []uint32{0}, CreditAt: now, Lanes: []*Lane{{}},
	}
	m.restartPace()
	m.Credit = m.creditCap()
	for _, t := range c.Config.Tiers {
		m.Lanes = append(m.Lanes, &Lane{General: uint64(t.General), Lane: uint64(t.Lane)})
	}
	m.openIfDue(now)
	return m
}

func (m *Model) clone() *Model {
	c := *m
	c.Tickets = nil
	c.Lanes = nil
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
	c.Events = slices.Clone(m.Events)
	c.Eras = slices.Clone(m.Eras)
	c.Admissions = slices.Clone(m.Admissions)
	c.GaveUp = slices.Clone(m.GaveUp)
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

func (t *Ticket) waits() bool { return t.live() && !t.inside() }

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

// wantsNight reports whether wanted includes night, an index into Model.Events. An empty set means all events.
func wantsNight(wanted waitroom.Nights, night int) bool {
	return wanted.Set() == 0 || wanted.Set()>>night&1 == 1
}

func (m *Model) isPossible(t *Ticket) bool {
	for i, e := range m.Events {
		if wantsNight(t.Nights, i) && m.supply(e).Left {
			return true
		}
	}
	return false
}

func (m *Model) over(n waitroom.Nights) bool {
	for i, e := range m.Events {
		if wantsNight(n, i) && !m.supply(e).Over {
			return false
		}
	}
	return true
}

func (m *Model) end(t *Ticket, as waitroom.TicketState) {
	if t.Offer.Pending {
		m.sawIf(as == waitroom.Lapsed, "offer expires")
		m.sawIf(as == waitroom.GaveUp, "holder leaves an offer")
		m.stock.EndOffer(m.now, t.Offer)
	}
	t.State = as
	t.Deadline = 0
	t.Holds = nil
	t.Offer = waitroom.Offer{}
	t.Mailed = false
	t.Session = 0
	t.SessionEnd = 0
}
