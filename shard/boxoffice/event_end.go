package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// MaxEnded is how many events one EndEvents can name.
const MaxEnded = 1_000

// EndEvents notifies the feed that events have ended. It takes a command, because an event's end is in its settings, which the
// state machine does not interpret.
type EndEvents struct{ Events []uint32 }

var opEndEvents = opcode.Define[EndEvents](opcode.Op{Number: 4, Since: 8, Office: true})

func (*EndEvents) Op() *opcode.Op { return opEndEvents }

// Fields implements [fields.Value].
func (c *EndEvents) Fields(f *fields.Fields) {
	fields.List(f, &c.Events, MaxEnded, (*fields.Fields).U32)
}

// apply sets out.Count to the number of notifications.
func (c *EndEvents) apply(o *Office, now int64, out *shard.Result) {
	for _, event := range c.Events {
		if o.NeedsEndedNotification(now, event) {
			o.publishEnded(now, event, inventory.NewsEventEnded)
			out.Count++
		}
	}
}

// publishEnded notifies the feed, and removes the event's offers and admissions from it: they are obsolete, and would stay in memory.
func (o *Office) publishEnded(now int64, event uint32, kind inventory.ChangeKind) {
	o.seats.Notify(now, event, kind, 0)
	if len(o.read(event).waitlist.byHold) > 0 || o.seats.HasAdmissionNews(event) {
		o.seats.ForgetOffers(event)
	}
}

// NeedsEndedNotification reports whether an event's sale is over, and the feed lacks its end or cancellation. Read-only.
func (o *Office) NeedsEndedNotification(now int64, event uint32) bool {
	if o.IsCancelled(event) || o.seats.Deleted(event) || o.seats.NewestNews(event).Kind == inventory.NewsEventEnded {
		return false // checked first, because the event may have to be read from disk
	}
	e := o.seats.Event(event)
	return e != nil && e.SaleOver(now)
}
