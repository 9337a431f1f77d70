package boxoffice

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// ErrChartChanged means that an event has another plan, or other blocks, than a command was built for.
var ErrChartChanged = errors.New("usher: the event's chart was changed concurrently")

// ChangeChart moves an event to another chart while it is on sale. The event's group already has the chart and the plan. The new
// plan must continue the seat numbers of the old one, so that holds and bookings stay valid.
type ChangeChart struct {
	Event     uint32
	IfVersion uint32   // the settings' required version, or 0 for any
	From      [32]byte // hash of the plan that the new one continues; zero if the event has no plan
	Chart     [32]byte
	Plan      [32]byte
	Epoch     [16]byte
	Meta      []byte
	Priced    bool // prices differ, so the present settings must be kept for existing holds
	Key       inventory.Key
	// Renamed lists the codes of the seats and areas that get other IDs, labels or categories, ascending. A seat's code is its
	// number, and an area's is its inventory.AreaCode with the quantity 1. RenamedMany means that there are more than MaxRenamed.
	// Renamed is then empty, and every seat counts as renamed.
	Renamed     []uint32
	RenamedMany bool
	// RenamedBits is a bitmap of the renamed seats, for when Renamed is too short for them. Renamed then lists only the areas. A
	// seat's bit is n = seat >> RenamedShift, which is bit n%8 of byte n/8. With a shift above 0, neighboring seats share a bit, and
	// all of them count as renamed if one is.
	RenamedBits  []byte
	RenamedShift uint8
	// Merged lists the renamed categories that could not keep their numbers. Waiting parties follow their category.
	Merged []MergedCategory
	// Offers replaces the event's rules for the holds that a waiting room makes.
	Offers *inventory.OfferRules
	// Override lets the change remove places that a waiting room has promised.
	Override bool
	// Products replaces the limits of the event's products, whose areas may be others now.
	Products *inventory.ProductLimits
	// KeepBlocks says that the sender has seen no block or allotment that the new chart would drop. If there is one, the error is
	// ErrChartChanged. It needs KeepBlocksVersion.
	KeepBlocks bool
}

// KeepBlocksVersion adds ChangeChart.KeepBlocks.
const KeepBlocksVersion = 20

// MergedCategory holds the numbers of a category before and after a chart change. Categories are numbered from 1.
type MergedCategory struct{ From, Into uint32 }

// MaxMerged is the maximum length of ChangeChart.Merged, which fits in MaxCommand beside the longest of the other fields.
const MaxMerged = 256

// MaxRenamed limits ChangeChart.Renamed.
const MaxRenamed = 4096

// maxRenamedBits is in bytes, and fits in MaxCommand beside the longest settings and all areas. With up to 163,840 seats, each
// seat has its own bit. In the largest plan, eight seats share a bit.
const (
	maxRenamedBits  = 20 << 10
	maxRenamedShift = 3
)

// SetRenamed sets the renamed seats and areas, given as in Renamed but of any length.
func (c *ChangeChart) SetRenamed(codes []uint32) {
	if len(codes) <= MaxRenamed {
		c.Renamed = codes
		return
	}

	seatCount, _ := slices.BinarySearch(codes, inventory.AreaCode(0, 1)) // not 0, since a plan has fewer areas than MaxRenamed
	highestSeat := codes[seatCount-1]
	for highestSeat>>c.RenamedShift/8 >= maxRenamedBits {
		c.RenamedShift++
	}
	c.Renamed = codes[seatCount:]
	c.RenamedBits = make([]byte, highestSeat>>c.RenamedShift/8+1)
	for _, seat := range codes[:seatCount] {
		bit := seat >> c.RenamedShift
		c.RenamedBits[bit/8] |= 1 << (bit % 8)
	}
}

func (c *ChangeChart) renames(code uint32) bool {
	if area, _, inArea := inventory.SplitCode(code); inArea {
		code = inventory.AreaCode(area, 1)
	} else if bit := code >> c.RenamedShift; int(bit/8) < len(c.RenamedBits) {
		return c.RenamedBits[bit/8]&(1<<(bit%8)) != 0
	}
	_, found := slices.BinarySearch(c.Renamed, code)
	return found || c.RenamedMany
}

var opChangeChart = opcode.Define[ChangeChart](opcode.Op{Number: 15, Since: 8, Office: true})

func (*ChangeChart) Op() *opcode.Op { return opChangeChart }

// Fields implements [fields.Value].
func (c *ChangeChart) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.IfVersion)
	f.Raw(c.From[:])
	f.Raw(c.Chart[:])
	f.Raw(c.Plan[:])
	f.Raw(c.Epoch[:])
	f.Bytes(&c.Meta, inventory.MaxMetaLen)
	f.Bool(&c.Priced)
	key(f, &c.Key)
	f.U32s(&c.Renamed, MaxRenamed)
	f.Bool(&c.RenamedMany)
	f.Bytes(&c.RenamedBits, maxRenamedBits)
	fields.Enum(f, &c.RenamedShift, maxRenamedShift)
	fields.List(f, &c.Merged, MaxMerged, func(f *fields.Fields, m *MergedCategory) {
		f.U32(&m.From)
		f.U32(&m.Into)
	})
	fields.Optional(f, &c.Offers, (*inventory.OfferRules).Fields)
	f.Bool(&c.Override)
	fields.Optional(f, &c.Products, (*inventory.ProductLimits).Fields)
	f.Bool(&c.KeepBlocks)
}

// apply sets out.Count to the new version of the settings. The error is inventory.ErrSeatsUnavailable, with the conflicts, if a
// seat cannot be taken out.
func (c *ChangeChart) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		f := o.read(c.Event)
		history := f.header.settings
		out.Count = history.version()
		switch {
		case f.cancelled():
			out.Err = ErrEventCancelled
		case e.PlanSum() != c.From:
			out.Err = ErrChartChanged
		case c.IfVersion != 0 && c.IfVersion != history.version():
			out.Err = ErrSettingsChanged
		case c.refusesUnits(o, now, out):
		case c.KeepBlocks && c.losesBlocks(o, now):
			out.Err = ErrChartChanged
		case c.Priced && !history.keep(e):
			out.Err = ErrTooManySettings
		default:
			change := &inventory.ChartChange{Chart: c.Chart, Epoch: c.Epoch, Sum: c.Plan, Override: c.Override}
			out.Err = o.seats.ChangeChart(now, c.Event, change, f.resale.unsold(e), out)
		}
		if out.Err != nil {
			return
		}

		e = o.seats.Own(c.Event)
		e.ChangeSettings(c.Meta, e.OnsaleAt(), e.OffsaleAt(), e.Rules())
		out.Count = o.noteNewSettings(now, c.Event, history)
		c.noteRenamed(o, now, e)
		o.dropRemovedUnits(now, e)

		limits := e.HoldLimits()
		into := c.mergedInto(e.Plan())
		limits.Offers = c.Offers.After(limits.Offers, into)
		limits.Products = c.Products
		o.seats.Own(c.Event).SetHoldLimits(limits)
		if len(c.Merged) > 0 {
			o.write(c.Event).waitlist.merge(o.gen, into)
		}
	})
}

func (c *ChangeChart) refusesUnits(o *Office, now int64, out *shard.Result) bool {
	if plan, err := o.seats.Plan(c.Plan); err == nil { // State.ChangeChart reports a bad plan
		out.Err = o.refuseUnits(now, c.Event, plan, out)
	}
	return out.Err != nil
}

// losesBlocks is false for a plan that State.ChangeChart will reject with a more useful error.
func (c *ChangeChart) losesBlocks(o *Office, now int64) bool {
	plan, err := o.seats.Plan(c.Plan)
	if err != nil {
		return false
	}
	o.seats.EndExpired(now, c.Event)
	e := o.seats.Event(c.Event)
	return e.RefuseChart(plan, new(inventory.Outcome)) == nil && e.LosesBlocks(plan)
}

// noteRenamed moves the bookings of renamed seats to the end of the feed, so that its readers see the new names.
func (c *ChangeChart) noteRenamed(o *Office, now int64, e *inventory.Event) {
	hasRenamed := len(c.Renamed) > 0 || c.RenamedMany || len(c.RenamedBits) > 0 || c.RenamedShift > 0
	if !hasRenamed {
		return
	}
	for booking := uint32(1); booking <= e.Bookings(); booking++ {
		if !slices.ContainsFunc(e.BookingSeats(booking), c.renames) {
			continue
		}

		// The feed shows a bundle as its first record.
		event := c.Event
		shown := booking
		bundle, isBundle := o.seats.Bundle(e.Booking(booking).Bundle)
		if isBundle && bundle.Home == 0 {
			event, shown = bundle.Parts[0].Event, bundle.Parts[0].Booking
		}
		isRelayed := bundle.Home != 0 && o.seats.Version() >= shard.RelayVersion
		if isRelayed || o.seats.BookingIsShown(event, shown) {
			o.seats.NoteChange(now, event, shown, inventory.ChangeDetails)
		}
	}
}

func (c *ChangeChart) mergedInto(plan *seating.Plan) map[uint32]uint32 {
	into := make(map[uint32]uint32, len(c.Merged))
	for _, m := range c.Merged {
		if m.From > 0 && planHasCategory(plan, m.Into) {
			into[m.From] = m.Into
		}
	}
	return into
}

func planHasCategory(plan *seating.Plan, category uint32) bool {
	if category == 0 || category > 0xffff { // a request stores its category in 16 bits, where 0 means any
		return false
	}
	oneSeat := Wish{Quantity: 1, Category: category}
	return oneSeat.best().Fits(plan)
}

// RefuseChart returns why an event cannot move to a plan now, and sets out.Conflicts. Read-only.
func (o *Office) RefuseChart(now int64, event uint32, plan *seating.Plan, out *shard.Result) error {
	if o.IsCancelled(event) {
		return ErrEventCancelled
	}
	if err := o.refuseUnits(now, event, plan, out); err != nil {
		return err
	}
	return o.seats.RefuseChart(event, plan, o.ForResale(event), out)
}

// ForResale returns an event's unsold places that are listed for resale, ascending. Read-only.
func (o *Office) ForResale(event uint32) []uint32 {
	return o.read(event).resale.unsold(o.seats.Event(event))
}
