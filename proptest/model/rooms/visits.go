package rooms

import (
	"cmp"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// longestIdle is the most that Visit.Idle may be, in ms.
const longestIdle = 366 * 24 * 3600 * 1000

func (m *Model) Visit(now int64, c *waitroom.Visit) (int64, error) {
	if _, err := m.Enter(now, c.Ticket, c.Event); err != nil {
		return 0, err
	}
	t := m.ticket(c.Ticket)
	if c.Session != 0 && t.Session != 0 && c.Session != t.Session {
		m.seen["admission in use"]++
		return 0, waitroom.ErrInUse
	}
	t.Session = cmp.Or(t.Session, c.Session)
	if c.Idle > 0 {
		m.sawIf(t.Deadline < t.SessionEnd && now+c.Idle > t.SessionEnd, "visit reaches the session's end")
		t.Deadline = min(now+c.Idle, t.SessionEnd)
	}
	return t.Deadline, nil
}

func (x *Run) visit() error {
	no, m := x.room()
	c := &waitroom.Visit{Room: no, Ticket: x.ticket(m, waitroom.Admitted, waitroom.InShop), Event: x.event(m)}
	for range 1 + x.Roll(3) {
		c.Session = uint64(x.Roll(3))
		c.Idle = property.Pick[int64](x.Dice, 0, 1, 300, 1_500, 10_000, longestIdle)
		if property.OneIn(x.Dice, 20) {
			c.Idle = property.Pick[int64](x.Dice, -1, longestIdle+1)
		}
		if err := x.applyVisit(m, c); err != nil {
			return err
		}
	}
	return nil
}

func (x *Run) applyVisit(m *Model, c *waitroom.Visit) error {
	a, b := both(x, func(rs *waitroom.Rooms) waitroom.Result { return rs.Apply(x.now, c) })
	var want waitroom.Result
	switch {
	case c.Idle < 0 || c.Idle > longestIdle:
		want.Err = waitroom.ErrBadRequest
	case m == nil:
		want.Err = waitroom.ErrUnknownRoom
	default:
		want.Expires, want.Err = m.Visit(x.now, c)
	}
	if a.Expires != want.Expires || b.Expires != want.Expires {
		return fmt.Errorf("the visit %+v has the deadline %d, on the replica %d, model %d", c, a.Expires, b.Expires, want.Expires)
	}
	return sameErrors(a.Err, b.Err, want.Err, "the visit %+v", c)
}

func (m *Model) compareSessions(r *waitroom.Room, _ int64) error {
	for _, t := range m.Tickets {
		wantEnd := cmp.Or(t.SessionEnd, t.Deadline)
		if session, end := r.Session(t.No); session != t.Session || end != wantEnd {
			return fmt.Errorf("ticket %d has session %d until %d at the latest, model %d until %d", t.No, session, end, t.Session, wantEnd)
		}
	}
	return nil
}
