package inventory

import (
	"github.com/usherhq/usher/shard/fields"
)

// Limits of ticket types.
const (
	MaxTypeName     = 64  // bytes
	MaxLimitedTypes = 100 // of one event
)

// TypeLimit says when, and how often, a ticket type may be sold. A zero means no limit. The event only stores it: package boxoffice
// knows the types of tickets, and enforces it.
type TypeLimit struct {
	Name        string
	From, Until int64  // the type is on sale from From until before Until, unix ms
	Tickets     uint32 // how many tickets may have the type at a time
	Needed      bool   // a ticket rule sells another type only together with this one
}

// OnSale reports whether now, in unix ms, is within the type's dates.
func (l *TypeLimit) OnSale(now int64) bool { return now >= l.From && (l.Until == 0 || now < l.Until) }

// TypeLimits are the limits of an event's ticket types. They never change in place, because snapshots share them.
type TypeLimits []TypeLimit

// Fields lists the fields of the limits.
func (l *TypeLimits) Fields(f *fields.Fields) {
	fields.List(f, (*[]TypeLimit)(l), MaxLimitedTypes, func(f *fields.Fields, t *TypeLimit) {
		f.Text(&t.Name, MaxTypeName)
		f.I64(&t.From)
		f.I64(&t.Until)
		f.U32(&t.Tickets)
		f.Bool(&t.Needed)
	})
}

// Index returns the position of a type; -1: it has no limits.
func (l TypeLimits) Index(name string) int {
	for i := range l {
		if l[i].Name == name {
			return i
		}
	}
	return -1
}

// TypeLimits returns the limits of the event's ticket types. Callers must not change them.
func (e *Event) TypeLimits() TypeLimits { return e.limits.types() }

// WatchHolds makes the event call ended whenever a hold leaves the state HoldHeld. The copies that
// Event.Own makes do so too.
func (e *Event) WatchHolds(ended func(event, hold uint32)) { e.holdEnded = ended }
