package billing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// The state stores a booking in one of three shapes:
//
//   - A record, in one event.
//   - A bundle: one record in each of several events, which may be in several groups. The first record has the payment.
//   - A split bundle, whose nights change alone and whose journal names them: see shard/nights.go.
//
// A surcharge has a booking record of its own. The load_ files turn each shape into an account.Booking, so that no other code for
// money needs to know them.

// Load returns the booking that record n belongs to, whose payments must be in v's group. A night gets its Detail only if its
// event is loaded in v: see txn.WithNights.
func Load(v txn.View, n uint32) (*account.Booking, error) {
	b, err := LoadMoney(v, n)
	if err != nil {
		return nil, err
	}
	for i := range b.Nights {
		night := &b.Nights[i]
		if night.Group != v.Group || !v.Loaded(night.Event) {
			continue
		}
		night.Detail, err = loadDetail(v.At(night.Event), night.Record)
		if err != nil {
			return nil, err
		}
	}
	return b, nil
}

// LoadMoney is Load without any night's Detail, and so without tickets and tax.
func LoadMoney(v txn.View, n uint32) (*account.Booking, error) {
	v, n = v.First(n)
	b := newBooking()
	bundle := v.Bundle(n)

	surcharges := v.Office.PaymentsOf(v.No, n)
	for _, r := range v.Office.JournalOfAll(v.No, append([]uint32{n}, surcharges...)) {
		note, err := account.ParseNote(r.Tax)
		if err != nil {
			return nil, fmt.Errorf("%w: the tax of booking %s: %w", disk.ErrDamaged, v.BookingID(n), err)
		}
		b.Journal = append(b.Journal, account.Record{JournalEntry: r.JournalEntry, Tax: note, Resold: r.Resold})
	}

	b.Payments = append(b.Payments, loadPayment(v, b, n, &bundle))
	sale := b.Sale()
	sale.Entry.Reason = ledger.Sale
	sale.Voucher = v.Office.PriceTerms(v.No, v.Office.SoldAs(v.No, n)).Voucher
	sale.Spent = true
	spent := v.Seats().ExtraPayments(v.No, n)
	noBundle := new(shard.BundleInfo)
	for _, number := range surcharges {
		surcharge := loadPayment(v, b, number, noBundle)
		surcharge.Entry.Reason = ledger.Move
		surcharge.Spent = slices.Contains(spent, number)
		b.Payments = append(b.Payments, surcharge)
	}

	addNights(v, b, &bundle)
	return b, nil
}

// newBooking preallocates one night and one payment, which saves reports two allocations per booking.
func newBooking() *account.Booking {
	memory := new(struct {
		account.Booking
		night   [1]account.Night
		payment [1]account.Payment
	})
	memory.Nights = memory.night[:0]
	memory.Payments = memory.payment[:0]
	return &memory.Booking
}

func addNights(v txn.View, b *account.Booking, bundle *shard.BundleInfo) {
	if bundle.Number == 0 {
		sale := b.Sale()
		b.Nights = append(b.Nights, account.Night{EventID: v.ID, Group: v.Group, Event: v.No, Record: sale.Number, Sold: true, Share: sale.Entry.Amount})
		return
	}
	sold := len(bundle.AsSold().Parts)
	b.Nights = make([]account.Night, len(bundle.Parts))
	for i, part := range bundle.Parts {
		night := &b.Nights[i]
		*night = account.Night{Group: int(part.Group), Event: part.Event, Record: part.Booking, Sold: i < sold, Share: part.Amount, End: part.End}
		if part.Group == 0 { // in a part, 0 means the group that stores the bundle
			night.Group = v.Group
			night.EventID = v.Seats().Facts(part.Event).ID
		}
	}
	b.Nights[0].PackageFees = bundle.Split.Fees
	b.Pooled = !bundle.IsSplit()
}

// loadPayment reads the sale or surcharge in record n. The journal of b must be loaded. bundle is zero if there is none.
func loadPayment(v txn.View, b *account.Booking, n uint32, bundle *shard.BundleInfo) account.Payment {
	state := v.Seats()
	record := v.Inventory().Booking(n)
	payment := account.Payment{
		Number: n, Currency: record.Currency, Money: record.Money,
		Cancelled: record.State == inventory.BookingCancelled, CancelledAt: record.CancelledAt,
		Refunding: state.Refunding(record), Refundable: state.RefundableOf(v.No, n),
	}
	disputes := state.Disputes().Totals(dispute.Payment{Event: v.No, Booking: n})
	for _, d := range state.Disputes().Of(dispute.Payment{Event: v.No, Booking: n}) {
		payment.Disputes = append(payment.Disputes, *d)
	}
	for _, failed := range state.FailedRefundsOf(dispute.Payment{Event: v.No, Booking: n}) {
		payment.Failed = append(payment.Failed, *failed)
	}
	checkout, _ := state.Checkout(record.Checkout)
	payment.Refused = checkout.RefundRefused && !disputes.Withholds()

	// The record stores the method and the id as "METHOD:ID".
	payment.Entry = ledger.Entry{
		Type: ledger.Payment, State: ledger.Succeeded, Amount: state.PaidAmount(record), At: localtime.FromLog(record.BookedAt),
		EventID: v.ID, Seller: v.Office.Seller(v.No, n),
	}
	payment.EnteredAs, payment.Entry.PaymentID, _ = strings.Cut(string(v.Inventory().BookingPayment(n)), ":")
	payment.ByShop = v.Catalog.CollectedByShop(payment.EnteredAs)
	payment.Entry.Method = payment.EnteredAs
	for _, correction := range b.Corrections(&payment) {
		payment.Entry.Method = correction.Method
	}

	// A payment is voided if it was authorized, and then released without being taken.
	hasNoRefunds := state.Refunded(record) == 0 && disputes.Covered == 0
	wasVoided := record.Money == inventory.MoneyReturned && record.Amount > 0 && hasNoRefunds
	awaitsVoid := checkout.State == shard.CheckoutUnwinding && !checkout.Taken
	switch {
	case record.Money == inventory.MoneyElsewhere:
		payment.Entry.At = localtime.FromLog(v.Office.Order(v.No, n).BookedAt)
	case record.Money == inventory.MoneyUncollected || wasVoided:
		payment.Entry.State = ledger.Cancelled
	case record.Money == inventory.MoneyReserved || awaitsVoid:
		payment.Entry.State = ledger.Pending
	}

	// Most records store the refunded total. An imported or confirmed booking stores none, and in a bundle that is not split the
	// total stops at the first night's share. Refunds that a chargeback has covered were never made.
	journaled, kept := b.Journaled(&payment)
	isCapped := bundle.Number != 0 && !bundle.IsSplit()
	switch {
	case record.Money.IsOutside() && payment.Cancelled:
		payment.Refunded = payment.Entry.Amount - kept
	case record.Money.IsOutside():
		payment.Refunded = journaled
	case isCapped && record.Money == inventory.MoneyReturned:
		payment.Refunded = max(payment.Entry.Amount-disputes.Covered, 0)
	case isCapped && record.Refunded == record.Amount:
		payment.Refunded = max(journaled-payment.Refunding-disputes.Covered, 0)
	default:
		payment.Refunded = state.Refunded(record)
	}
	return payment
}
