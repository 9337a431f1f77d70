package records

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Layout says where the parts of a hold or a booking are. It is taken under the group's lock, and Parts follows it afterwards.
type Layout struct {
	own    Part             // the record that was read, which is the only part unless bundle lists others
	bundle shard.BundleInfo // the home's record
}

// OfHold returns hold n of v's event and its layout, without the nights that exchanges have added to its booking. shown is false
// if callers must not see the hold: it is unknown, it is not committed yet, or another group decides about it.
func OfHold(v txn.View, n uint32) (info inventory.HoldInfo, l Layout, shown bool) {
	ev := v.Inventory()
	info, shown = ev.HoldInfo(n)
	if !shown {
		return info, l, false
	}
	l.own = Part{Event: v.Event, Hold: n, Booking: info.Booking, Seats: info.Seats, Token: ev.Token(n), Version: ev.Version()}
	if info.Bundle != 0 {
		bundle, known := v.Seats().Bundle(info.Bundle)
		l.bundle = bundle.AsSold()
		shown = known && bundle.Home == 0 && bundle.State != shard.BundleOpen
	}
	return info, l, shown
}

// OfBooking returns the layout of the booking whose first record is n of v's event.
func OfBooking(v txn.View, n uint32) Layout {
	ev := v.Inventory()
	hold := ev.Booking(n).Hold
	own := Part{Event: v.Event, Hold: hold, Booking: n, Seats: slices.Clone(ev.BookingSeats(n)), Token: ev.Token(hold), Version: ev.Version()}
	return Layout{own: own, bundle: v.Bundle(n)}
}

// OfBundle needs b to be the home's record.
func OfBundle(first *catalog.Event, b *shard.BundleInfo) Layout {
	return Layout{own: Part{Event: first}, bundle: *b}
}

func (l *Layout) HasOnePart() bool { return len(l.bundle.Parts) == 0 }

// DropEnded leaves out the nights that were cancelled or exchanged. If all have ended, the first remains.
func (l *Layout) DropEnded() {
	l.bundle.Parts = slices.DeleteFunc(slices.Clone(l.bundle.Parts), func(p shard.Part) bool { return p.End != 0 })
}

// IsLaterPart reports whether another record has the id, the order and the payments of the booking that record n belongs to.
func IsLaterPart(s *shard.State, event, n uint32) bool {
	return s.Event(event).Booking(n).Bundle != 0 && !s.BookingIsShown(event, n)
}

// IsLaterHold reports whether hold n of v's event goes by the id of a hold in another event.
func IsLaterHold(v txn.View, n uint32) bool {
	_, number, _ := v.Inventory().HoldState(n)
	b, isBundle := v.Seats().Bundle(number)
	beginsHere := b.Home == 0 && len(b.Parts) > 0 && b.Parts[0].Event == v.No
	return isBundle && !beginsHere
}

// Home says which group decides about a booking and makes its refunds. Equal values stand for the same multi-event booking.
type Home struct {
	Group  int
	bundle uint32 // the bundle's number in Group; 0 for a booking of one event
}

// HomeOf needs the state of the record's group.
func HomeOf(s *shard.State, group int, event, n uint32) Home {
	return homeOf(group, new(s.BundleOf(event, n)))
}

func homeOf(group int, b *shard.BundleInfo) Home {
	if b.Home != 0 {
		return Home{int(b.Home), b.At}
	}
	return Home{group, b.Number}
}

// Read returns the home's list of parts as this replica has it now. Its State is 0 if there is none.
func (h Home) Read(set *replicas.Set) (b shard.BundleInfo, err error) {
	err = txn.Group(set, h.Group, func(s *shard.State) { b, _ = s.Bundle(h.bundle) })
	return b, err
}

func CrossesGroups(v txn.View, n uint32) bool {
	b := v.Bundle(n)
	return b.Number != 0 && !b.InOneGroup()
}

// LosesOtherEvents reports whether the cancellation of v's event would also cancel the other events of the booking that record n
// belongs to. series is as in boxoffice.CancelEvent.
func LosesOtherEvents(v txn.View, n uint32, series []uint32) bool {
	b := v.Bundle(n)
	return b.Number != 0 && !boxoffice.KeepsOtherNights(series, &b)
}

// SeasonHasNight reports whether a record is part of a live season ticket with a remaining night for which wanted is true. A season
// ticket is a package, or a booking whose nights have changed independently. bundle is that field of the hold or booking, and wanted
// gets the numbers of events in the same group.
func SeasonHasNight(o *boxoffice.Office, bundle uint32, wanted func(event uint32) bool) bool {
	b, _ := o.Seats().Bundle(bundle)
	isLive := b.State == shard.BundleHeld || b.State == shard.BundleBooked
	if !isLive || !b.InOneGroup() {
		return false
	}
	isWanted := func(p shard.Part) bool { return p.End == 0 && wanted(p.Event) }
	if !slices.ContainsFunc(b.Parts, isWanted) { // first, because the first night may be evicted
		return false
	}

	// The terms of the hold with which the first night was sold tell whether it is a package.
	first := b.Parts[0]
	if first.Booking != 0 {
		first.Hold = o.SoldAs(first.Event, first.Booking)
	}
	return b.IsSplit() || o.PriceTerms(first.Event, first.Hold).Package != nil
}
