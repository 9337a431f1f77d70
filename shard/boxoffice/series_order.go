package boxoffice

import (
	"bytes"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// The engine defines the order of a series, and plans changes of stays and reschedules from it. Their commands say what the plan
// has relied on, and get ErrSettingsChanged if that no longer holds. Only what could change the engine's decision counts, so neither
// sales nor changes elsewhere in the series starve a command. Positions and starts are in unix seconds.

// OrderSeen is the part of a series' order that a command was planned from.
type OrderSeen struct {
	Events, Reschedules uint32   // how many of each the group had before the order was read
	Series              []byte   // text that the Meta of every event of the series contains
	From, To            int64    // the positions and starts that matter, inclusive
	Near                []uint32 // the events that the plan takes to be where they were
	// FirstDate and LastDate, as YYYY-MM-DD, are the local dates that the time from From to To can have in any zone.
	FirstDate, LastDate string
}

// OrderSeen begins an OrderSeen. It must be called before the order is read. Read-only.
func (o *Office) OrderSeen(series []byte) OrderSeen {
	return OrderSeen{Events: uint32(o.seats.Events()), Reschedules: o.rescheduled.last(), Series: series}
}

func (s *OrderSeen) list(f *fields.Fields) {
	const maxSeriesText = 256
	f.U32(&s.Events)
	f.U32(&s.Reschedules)
	f.Bytes(&s.Series, maxSeriesText)
	f.I64(&s.From)
	f.I64(&s.To)
	f.U32s(&s.Near, MaxSeries)
	f.Text(&s.FirstDate, dateLength)
	f.Text(&s.LastDate, dateLength)
}

// isOutdated reports whether an event has entered or left this part of the order. s may be nil.
func (s *OrderSeen) isOutdated(o *Office) bool {
	return s != nil && (s.hasLostEvent(o) || len(s.arrivals(o)) > 0)
}

func (s *OrderSeen) hasLostEvent(o *Office) bool {
	for n := o.rescheduled.last(); n > s.Reschedules; n-- {
		if r := o.rescheduled.get(n); r == nil || slices.Contains(s.Near, r.Event) {
			return true
		}
	}
	return slices.ContainsFunc(s.Near, o.seats.Deleted)
}

// arrivals returns the events that have been created in, or rescheduled to, the time from From to To, and perhaps some created
// within a day of it.
func (s *OrderSeen) arrivals(o *Office) (events []uint32) {
	covers := func(at int64) bool { return s.From <= at && at <= s.To }
	for n := o.rescheduled.last(); n > s.Reschedules; n-- {
		if r := o.rescheduled.get(n); r != nil && (covers(r.Position) || covers(r.Start)) {
			events = append(events, r.Event)
		}
	}
	for event := s.Events; int(event) < o.seats.Events(); event++ {
		if s.mayCoverDateOf(o.seats.Facts(event).ID) {
			events = append(events, event)
		}
	}
	return slices.DeleteFunc(events, func(event uint32) bool {
		return o.seats.Deleted(event) || !bytes.Contains(o.seats.Meta(event), s.Series)
	})
}

const dateLength = len("YYYY-MM-DD")

// mayCoverDateOf reports whether the local date in an event's id, venue:date…, is from FirstDate to LastDate.
func (s *OrderSeen) mayCoverDateOf(id string) bool {
	_, at, _ := strings.Cut(id, ":")
	date := at[:min(len(at), dateLength)]
	return s.FirstDate <= date && date <= s.LastDate
}

// Reschedule holds the details of a ChangeEvent that gives an event of a series another position or start.
type Reschedule struct {
	Seen                OrderSeen // every span that the change may affect has one of Seen.Near
	Position, Start     int64     // the event's new ones
	Passes              bool      // the event changes sides with another one, which would reorder a span that has it
	ByPosition, ByStart Sides
	Allowed             uint64 // the Affected spans that the engine has found harmless, such as those that have given up the event
}

// Sides lists the nearest events before and after a rescheduled one.
type Sides struct{ Before, After []uint32 }

func (r *Reschedule) list(f *fields.Fields) {
	r.Seen.list(f)
	f.I64(&r.Position)
	f.I64(&r.Start)
	f.Bool(&r.Passes)
	for _, side := range []*[]uint32{&r.ByPosition.Before, &r.ByPosition.After, &r.ByStart.Before, &r.ByStart.After} {
		f.U32s(side, shard.MaxItems)
	}
	f.U64(&r.Allowed)
}

// isOutdated reports whether the engine must look again for spans that forbid the change. r may be nil.
func (r *Reschedule) isOutdated(o *Office, now int64, event uint32) bool {
	if r == nil {
		return false
	}
	spans := o.PendingSpans()
	if len(spans) == 0 && o.seats.Bundles() == 0 {
		return false
	}

	// After a change of the order, a span need not have any of Near, and the event may pass one that it did not.
	if r.Seen.hasLostEvent(o) {
		return true
	}
	hasSpans := func(event uint32) bool { return len(o.SpansAt(now, event)) > 0 }
	if arrivals := r.Seen.arrivals(o); len(arrivals) > 0 && slices.ContainsFunc(append(arrivals, event), hasSpans) {
		return true
	}

	for _, near := range r.Seen.Near {
		spans = append(spans, o.SpansAt(now, near)...)
	}
	return r.Affected(event, spans) != r.Allowed
}

// Affected returns a hash of the spans that the event may reorder, or come into. Their order and repetitions do not change it.
func (r *Reschedule) Affected(event uint32, spans []Span) (hash uint64) {
	var hashes []uint64
	for _, span := range spans {
		isAffected := r.Passes
		if !slices.Contains(span.Nights, event) {
			isAffected = r.ByPosition.areJoinedBy(span) || r.ByStart.areJoinedBy(span)
		}
		if isAffected {
			hashes = append(hashes, span.hash())
		}
	}
	slices.Sort(hashes)
	for _, h := range slices.Compact(hashes) {
		hash = frame.Mix(hash, h)
	}
	return hash
}

// areJoinedBy also counts the nights that a span has given up, because its remaining ones may be beyond the lists.
func (s *Sides) areJoinedBy(span Span) bool {
	has := func(event uint32) bool {
		return slices.Contains(span.Nights, event) || slices.Contains(span.GivenUp, event)
	}
	return slices.ContainsFunc(s.Before, has) && slices.ContainsFunc(s.After, has)
}

func (s Span) hash() (h uint64) {
	for _, n := range append([]uint32{s.Event, s.Hold, s.Booking}, s.Nights...) {
		h = frame.Mix(h, uint64(n)+1)
	}
	return h
}

// noteReschedule lets commands that were planned earlier see r, which may be nil.
func (o *Office) noteReschedule(now int64, event uint32, r *Reschedule) {
	if r != nil {
		o.rescheduled.add(o.gen, rescheduleRecord{Event: event, Position: r.Position, Start: r.Start, At: now})
	}
}

type rescheduleRecord struct {
	Event           uint32
	Position, Start int64
	At              int64 // unix ms
}

func (r *rescheduleRecord) Fields(f *fields.Fields) {
	f.U32(&r.Event)
	f.I64(&r.Position)
	f.I64(&r.Start)
	f.I64(&r.At)
}

// keptUntil outlasts any request. A command that is older still is planned again.
func (r *rescheduleRecord) keptUntil() int64 { return r.At + day }

func newReschedules() ledger[rescheduleRecord] {
	noIndex := func(uint32, *rescheduleRecord) {}
	return newLedger(frameReschedules, noIndex, nil)
}
