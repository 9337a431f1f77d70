package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// droppedUses returns, for each ticket with the voucher that ends, the night on which it counts as a use.
func (s *stayPricer) droppedUses() (nights []uint8) {
	for _, t := range withVoucher(s.ending()) {
		nights = append(nights, uint8(t.SoldOn))
	}
	return nights
}

// voucherNights decides which tickets of an added night get the voucher. Element i of the result is the night on which ticket i
// counts as a use, and later tickets get no voucher.
//
// A new ticket takes over the use of a dropped one if it can, so that shifting a stay keeps the voucher and frees no uses. With a
// fixed amount, further tickets count on night 0. With a percentage, each costs the organizer more, so the added night must offer
// the same voucher and have enough uses left.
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

// takeVoucher adds a use of the added night's voucher to the command, if the night grants the same code and percentage for all
// the tickets. others counts the night's further tickets in the same use.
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

	return uint8(len(b.Nights) + s.Command.Stay.NewRecordsThrough(event) - 1)
}
