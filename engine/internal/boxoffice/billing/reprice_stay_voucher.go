package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A stay is a booking of consecutive events ("nights"), as in a hotel. When a stay gains nights, this file decides which of the new
// tickets get the voucher of its sale. A voucher's uses are counted per event, so it also decides on which night each such ticket
// counts as a use.

// droppedUses returns, for each ticket with the voucher that the change ends, the index of the night on which it counts.
func (s *stayPricer) droppedUses() (nights []uint8) {
	for _, t := range withVoucher(s.ending()) {
		nights = append(nights, uint8(t.SoldOn))
	}
	return nights
}

// voucherNights decides which tickets of an added night get the voucher. Element i of the result is the night on which ticket i counts
// as a use. Tickets beyond the end of the result do not get the voucher.
//
// A new ticket takes over the use of a dropped ticket if it can, so that shifting a stay keeps the voucher and frees no uses. There may
// be more new tickets than dropped tickets. If the voucher is a fixed amount, the extra tickets count as uses on night 0, the night of
// the sale. If it is a percentage, each extra ticket costs the organizer more money. These tickets then get the discount only if the
// added night offers the same voucher and has enough uses left. index is the night's position in Stay.Added, and to is its event.
// s.freed holds the results of droppedUses that no new ticket has taken over yet.
func (s *stayPricer) voucherNights(index int, to txn.View) []uint8 {
	if s.voucher.Code == "" {
		return nil
	}
	night := &s.Command.Stay.Added[index].Night
	replaced := min(len(night.Changes), len(s.freed))
	nights := s.freed[:replaced]
	s.freed = s.freed[replaced:]

	more := len(night.Changes) - replaced
	switch {
	case s.voucher.Amount != nil:
		onNightOfSale := make([]uint8, more) // all are night 0
		return slices.Concat(nights, onNightOfSale)
	case more > 0 && s.takeVoucher(to, night.Booking, more, s.keptWithVoucher(index)+replaced):
		return slices.Concat(nights, slices.Repeat([]uint8{s.recordIndex(to.No)}, more))
	}
	return nights
}

// takeVoucher tries to use the voucher of the added night, whose view is to, for a number of tickets of a booking record. It adds that
// use to the command and returns true if the night has the same code with the same percentage, and grants it for all the tickets.
// others is how many more of the night's tickets have the voucher, and so belong to the same use.
func (s *stayPricer) takeVoucher(to txn.View, record uint32, tickets, others int) bool {
	voucher, found := vouchers.Entry(to, s.voucher.Code)
	if !found || voucher.Percent != uint32(s.voucher.Percent) {
		return false
	}
	if limit := int(voucher.Limits.PerUse); limit > 0 && others+tickets > limit {
		return false
	}
	stay := s.Command.Stay
	uses := append(stay.Vouchers, boxoffice.StayVoucher{Event: to.No, Booking: record, Tickets: uint32(tickets), Voucher: voucher})
	if !to.Office.GrantsVouchers(to.Now, uses) {
		return false
	}
	stay.Vouchers = uses
	return true
}

// keptWithVoucher returns how many tickets with the voucher stay on the night Stay.Added[index].
func (s *stayPricer) keptWithVoucher(index int) int {
	added := &s.Command.Stay.Added[index]
	if added.Edit == nil {
		return 0
	}
	b := s.first.booking
	night := &b.Nights[b.NightOf(added.Night.Event)]
	count := len(withVoucher(night.Valid()))
	for _, ended := range added.Edit.Ended {
		if night.Tickets[ended.Index].Voucher != "" {
			count--
		}
	}
	return count
}

// recordIndex returns the index that an added event has among the booking's nights after the change.
func (s *stayPricer) recordIndex(event uint32) uint8 {
	b := s.first.booking
	if known := b.NightOf(event); known >= 0 {
		return uint8(known)
	}

	// New nights are appended in order. NewRecordsThrough counts them up to and including this event.
	return uint8(len(b.Nights) + s.Command.Stay.NewRecordsThrough(event) - 1)
}
