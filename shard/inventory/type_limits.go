package inventory

import "github.com/usherhq/usher/shard/fields"

// TypeLimit says when, and how often, a ticket type may be sold. A zero field means no limit.
type TypeLimit struct {
	Name        string
	From, Until int64  // the type is on sale from From until before Until, unix ms
	Tickets     uint32 // how many tickets may have the type at a time
	Needed      bool   // another type is sold only together with this one, as a child's ticket needs an adult's
}

// OnSale reports whether now, in unix ms, is within the type's dates.
func (l *TypeLimit) OnSale(now int64) bool {
	beforeEnd := l.Until == 0 || now < l.Until
	return now >= l.From && beforeEnd
}

// TypeLimits are the limits of an event's ticket types, which package boxoffice enforces. They are replaced, and never modified,
// because snapshots share them.
type TypeLimits []TypeLimit

// These bounds apply to TypeLimits.
const (
	MaxTypeName     = 64  // bytes
	MaxLimitedTypes = 100 // types with limits in one event
)

// Fields implements [fields.Value].
func (l *TypeLimits) Fields(f *fields.Fields) {
	fields.List(f, (*[]TypeLimit)(l), MaxLimitedTypes, func(f *fields.Fields, t *TypeLimit) {
		f.Text(&t.Name, MaxTypeName)
		f.I64(&t.From)
		f.I64(&t.Until)
		f.U32(&t.Tickets)
		f.Bool(&t.Needed)
	})
}

// Index returns the index of the named type, or -1 if the type has no limits.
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
