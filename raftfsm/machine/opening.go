package machine

import (
	"math"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// applyOffice applies a command of the box office. A waiting room opens when the sale of the first of its events begins, so it
// follows if that changes. It admits again if a sale goes on that had ended.
func (m *Seats) applyOffice(now int64, c *command.Command, out *shard.Result) bool {
	change, ok := c.Office.(*boxoffice.ChangeEvent)
	if !ok || m.State.Event(change.Event) == nil {
		return command.ApplyOffice(m.Office, now, c, out)
	}
	m.Rooms.BringBack(change.Event)
	before := m.State.Event(change.Event).OnsaleAt()
	known := command.ApplyOffice(m.Office, now, c, out)
	if m.State.Event(change.Event).OnsaleAt() != before {
		m.Rooms.MoveOpening(now, change.Event, m.firstSale(m.Rooms.EventsWith(change.Event)))
	}
	return known
}

// firstSale returns when the first sale of some events begins, in unix ms; 0: it has begun when the event was created.
func (m *Seats) firstSale(events []uint32) int64 {
	first := int64(math.MaxInt64)
	for _, no := range events {
		first = min(first, m.State.Event(no).OnsaleAt())
	}
	return first
}
