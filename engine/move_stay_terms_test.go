package engine_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

func TestPrepaidRefusalOfAStayIsFinal(t *testing.T) {
	t.Parallel()
	providers := map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "external": must(payment.NewExternal())(t)}
	n := openInnWith(t, engine.Config{Payments: providers, Clock: enginetest.NewClock(firstNight)}, 4, nil)
	s := n.sell(n.stay(0, 0, "101"))
	rival := n.sell(n.stay(2, 3, "101"))

	r := s.nights(-1, 3)
	r.IdempotencyKey = "longer"
	r.PaymentMethod = "external"
	r.PaymentOptions = []byte(`{"method":"external","reference":"receipt","amount":{"amount":30000,"currency":"EUR"}}`)
	isRefused := func(what string) {
		_, err := n.MoveBooking(t.Context(), r)
		wantIs(t, what, err, engine.ErrRemembered)
		span, ok := errors.AsType[*engine.SpanUnavailableError](err)
		if !ok {
			t.Fatalf("%s names no nights: %v", what, err)
		}
		n.same("the nights in the way of "+what, span.EventIDs, n.ids[2:])
	}
	isRefused("the extension")
	rival.cancel()
	isRefused("its retry")
}

func TestStayFromTheCounterIsExtendedWithItsFees(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, func(night int, s *engine.EventSpec) {
		if night == 1 {
			s.Fees["card"] = engine.Fee{Per: engine.PerTicket, Amount: new(euros(3_00)), Only: pricing.Online}
		}
	})
	r := n.stay(0, 0, "101")
	r.AtCounter = true
	s := n.sell(r)
	s.move(s.nights(-1, 1), 100_00)
}

func TestAddedNightKeepsItsVoucherInAnExchange(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, withStayVouchers)
	r := n.stay(0, 0, "101")
	r.Voucher = "GIFT"
	s := n.sell(r)
	s.move(s.nights(-1, 1), 50_00)
	s.move(engine.MoveRequest{EventIDs: n.ids[1:2], EventID: n.ids[2], Seats: map[string]string{"101": "dorm"}}, -50_00)
	s.move(engine.MoveRequest{EventIDs: n.ids[2:], EventID: n.ids[1], Seats: map[string]string{"dorm": "101"}}, 50_00)
}

// Tickets that were sold on two nights can meet on one. What is left of the voucher must not go to both.
func TestTicketsOfTwoNightsShareWhatIsLeftOfAVoucher(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, withStayVouchers)
	s := n.sell(engine.HoldRequest{
		EventID: n.ids[0], Through: n.ids[1], Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}, Voucher: "GIFT", HolderID: "ada",
	})
	s.move(engine.MoveRequest{EventIDs: n.ids[1:], EventID: n.ids[0]}, 0)
	beds := s.read().Tickets
	s.move(engine.MoveRequest{EventID: n.ids[1], Seats: map[string]string{beds[0].TicketID: "101", beds[1].TicketID: "102"}}, 50_00)
}

func TestAddedNightKeepsItsPriceThroughAnExchangeAndBack(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, nil)
	s := n.sell(n.stay(0, 0, "101"))
	s.move(s.nights(-1, 1), 100_00)
	must(n.ChangeEvent(t.Context(), engine.EventChange{EventID: n.ids[1], Change: func(s *engine.EventSpec) error {
		s.Prices["double"] = euros(150_00)
		return nil
	}}))(t)
	s.move(engine.MoveRequest{EventIDs: n.ids[1:2], EventID: n.ids[2], Seats: map[string]string{"101": "dorm"}}, -70_00)
	s.move(engine.MoveRequest{EventIDs: n.ids[2:], EventID: n.ids[1], Seats: map[string]string{"dorm": "101"}}, 70_00)
}
