package engine_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

// fullHouse is an event of limitedVouchers whose seats are all booked. A child pays 10.00 EUR, and needs an adult.
type fullHouse struct {
	*testing.T
	e     *engine.Engine
	event string
	sold  engine.Booking
}

func sellOutWithTypes(t *testing.T, e *engine.Engine, event string) *fullHouse {
	noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) {
		for category := range s.Prices {
			s.TicketTypes = map[string]map[string]engine.Money{"child": {category: euros(1000)}, "crew": {category: euros(0)}}
		}
		s.TicketRules = map[string]engine.TicketRule{"child": {}}
		s.ReservedTypes = map[string]engine.ReservedType{"crew": {}}
	}))
	all := engine.HoldRequest{EventID: event, HolderID: "agency", Best: &engine.BestRequest{Quantity: 10, Apart: true}}
	return &fullHouse{t, e, event, payInSandbox(t, e, claim(t, e, all).HoldID)}
}

func (h *fullHouse) request(holder string, children int, voucher string) engine.WaitRequest {
	tickets := &engine.OfferTickets{Types: map[string]int{"child": children}, Voucher: voucher}
	return engine.WaitRequest{EventID: h.event, HolderID: holder, Quantity: 2, Apart: true, Tickets: tickets}
}

func (h *fullHouse) join(holder string, children int, voucher string) string {
	h.Helper()
	return must(h.e.JoinWaitlist(h.Context(), h.request(holder, children, voucher)))(h.T).EntryID
}

func (h *fullHouse) free(seats int) {
	h.sold = must(h.e.CancelBooking(h.Context(), engine.CancelRequest{BookingID: h.sold.BookingID, SeatIDs: h.sold.SeatIDs[:seats]}))(h.T)
}

// offer checks the price of a party's offer and the state of its voucher, and returns the hold.
func (h *fullHouse) offer(entryID string, amount int64, voucher engine.VoucherStatus) engine.Hold {
	h.Helper()
	w := must(h.e.WaitlistEntry(h.Context(), entryID))(h.T)
	hold := readHold(h.T, h.e, w.HoldID)
	if hold.Amount.Amount != amount || w.Tickets.Voucher != voucher {
		h.Errorf("the offer to %s costs %v with %+v, want %d and a voucher that is %q", w.HolderID, hold.Amount, w.Tickets, amount, voucher)
	}
	return hold
}

func TestOffersHaveTheirPartysTickets(t *testing.T) {
	v := engine.Voucher{Percent: 50_00, Tickets: 3, ValidUntil: "2098-06-30"}
	limitedVouchers(t, v, func(t *testing.T, e *engine.Engine, clock *enginetest.Clock, event string) {
		h := sellOutWithTypes(t, e, event)
		ctx := t.Context()
		wantIs(t, "two children alone", errOf(e.JoinWaitlist(ctx, h.request("ann", 2, ""))), engine.ErrTicketsMissing)
		wantIs(t, "a wrong code", errOf(e.JoinWaitlist(ctx, h.request("ann", 1, "wrong"))), engine.ErrUnknownVoucher)
		crew := h.request("ann", 0, "")
		crew.Tickets.Types["crew"] = 1
		buyer := engine.WithCaller(ctx, engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: "ann"}})
		if bad, ok := errors.AsType[*engine.InvalidError](errOf(e.JoinWaitlist(buyer, crew))); !ok || bad.Field != "ticket_types.crew" {
			t.Errorf("a buyer who asks for a reserved type gets %v", bad)
		}

		ann, bob := h.join("ann", 1, "code"), h.join("bob", 1, "code")
		h.free(4)
		first := h.offer(ann, 2500, engine.VoucherApplied)
		h.offer(bob, 5000, engine.VoucherRejected) // one ticket is left of the voucher

		change := func(entryID string, children int, voucher string) error {
			return errOf(e.ChangeWaitlistEntry(ctx, engine.EntryChange{EntryID: entryID, OfferTickets: *h.request("", children, voucher).Tickets}))
		}
		wantIs(t, "bob tries again", change(bob, 1, "code"), engine.ErrVoucherTooSmall)
		noError(t, change(ann, 0, "code")) // her own offer does not count against her
		second := h.offer(ann, 4000, engine.VoucherApplied)
		if !slices.Equal(second.SeatIDs, first.SeatIDs) || !second.ExpiresAt.Equal(first.ExpiresAt) {
			t.Errorf("the offer %+v has become %+v", first, second)
		}
		if _, err := e.Book(ctx, engine.BookRequest{HoldID: first.HoldID, PaymentMethod: "sandbox"}); err == nil {
			t.Error("the replaced offer was sold")
		}
		noError(t, change(ann, 1, ""))
		noError(t, change(bob, 1, "code"))
		clock.Advance(6 * time.Minute)
		wantIs(t, "after the voucher's end", change(ann, 1, "code"), engine.ErrVoucherExpired)
		b := payInSandbox(t, e, h.offer(bob, 2500, engine.VoucherApplied).HoldID)
		if w := must(e.WaitlistEntry(ctx, bob))(t); b.Amount.Amount != 2500 || w.BookingID != b.BookingID {
			t.Errorf("bob has paid %v, and his entry is %+v", b.Amount, w)
		}
		wantIs(t, "after the booking", change(bob, 0, ""), engine.ErrAlreadyBooked)
	})
}

func TestOffersFollowChangedVouchers(t *testing.T) {
	limitedVouchers(t, engine.Voucher{Percent: 50_00}, func(t *testing.T, e *engine.Engine, _ *enginetest.Clock, event string) {
		h := sellOutWithTypes(t, e, event)
		change := func(v engine.Voucher, price int64) {
			must(e.ChangeEvent(t.Context(), engine.EventChange{EventID: event, Vouchers: []string{"code"}, Change: func(s *engine.EventSpec) error {
				s.Vouchers["CODE"] = v
				for category := range s.Prices {
					s.Prices[category] = euros(price)
				}
				return nil
			}}))(t)
		}
		ann, bob := h.join("ann", 0, "code"), h.join("bob", 0, "code")
		change(engine.Voucher{Percent: 50_00}, 5000)
		h.free(2)
		h.offer(ann, 5000, engine.VoucherApplied)
		change(engine.Voucher{Percent: 50_00, Uses: 1}, 6000)
		h.free(2)
		h.offer(bob, 12000, engine.VoucherRejected)
	})
}
