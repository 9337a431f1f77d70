package tickets

import (
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Ticket has the fields of engine.Ticket, which documents them, and converts to it.
type Ticket struct {
	TicketID, EventID              string
	SeatID, AreaID                 string
	Section, Row, Number, Category string
	TicketType, Name               string
	Price                          *payment.Money
	Tax                            *tax.Breakdown
	CheckedInAt                    *time.Time
}

// Describe returns a ticket without its name and price.
func Describe(v txn.View, booking uint32, t *boxoffice.Ticket) Ticket {
	out := ForPlace(v.Event, t.Seat)
	out.TicketID = v.Ciphers.Ticket(v.Group, v.No, booking, t.Code)
	out.TicketType = t.Type
	if c, in := v.Office.CheckinOf(boxoffice.TicketRef{Event: v.No, Booking: booking, Code: t.Key}); in {
		out.CheckedInAt = new(localtime.FromLog(c.At))
	}
	return out
}

// ForPlace returns a ticket with only its event and its place. seat may be an area's code.
func ForPlace(ref *catalog.Event, seat uint32) Ticket {
	if no, _, inArea := inventory.SplitCode(seat); inArea {
		a := &ref.Chart.Areas()[no]
		return Ticket{EventID: ref.ID, AreaID: a.AreaID, Category: a.Category}
	}
	s := ref.Chart.Seat(seat)
	return Ticket{EventID: ref.ID, SeatID: s.SeatID, Section: ref.Chart.Section(seat), Row: ref.Chart.Row(seat), Number: s.Number, Category: s.Category}
}

// AtDoor is Describe with the attendee's name.
func AtDoor(v txn.View, booking uint32, t *boxoffice.Ticket) Ticket {
	out := Describe(v, booking, t)
	out.Name = v.Office.NameOn(boxoffice.TicketRef{Event: v.No, Booking: booking, Code: t.Key})
	return out
}

// WithCode returns the ticket that has or had ref.Code.
func WithCode(v txn.View, ref boxoffice.TicketRef) (Ticket, error) {
	all, err := billing.Tickets(v, ref.Booking)
	t := boxoffice.SoldTicket(ref.Code) // for a ticket that ended before the booking began to keep a list
	if i := all.List.Find(ref.Code); i >= 0 && !all.List[i].Succeeds(ref.Code) {
		t = all.List[i]
	}
	return AtDoor(v, ref.Booking, &t), err
}
