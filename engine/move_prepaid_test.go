package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

func TestCollectedMoneyMustBuySomething(t *testing.T) {
	t.Parallel()
	providers := map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "external": must(payment.NewExternal())(t), "cash": payment.NewCounter("cash")}
	n := openInnWith(t, engine.Config{Payments: providers, Clock: enginetest.NewClock(firstNight)}, 6, nil)
	s := n.sell(n.stay(0, 1, "101"))
	move := func(r engine.MoveRequest, method, options, key string) error {
		r.BookingID = s.id
		r.PaymentMethod = method
		r.PaymentOptions = []byte(options)
		r.IdempotencyKey = key
		return errOf(n.MoveBooking(t.Context(), r))
	}
	const web, desk = `{"reference":"web"}`, `{"reference":"desk"}`
	noError(t, move(s.nights(-1, 3), "external", web, "web"))

	for name, r := range map[string]engine.MoveRequest{
		"the shorter extension": s.nights(-1, 2),
		"a shift":               s.nights(1, 4),
		"an equal room":         {Seats: pairs{"101": "102"}, EventIDs: n.ids[:1]},
		"an exchange":           {EventIDs: n.ids[3:4], EventID: n.ids[4]},
	} {
		wantIs(t, name, move(r, "external", desk, name), engine.ErrPaymentFailed)
		wantIs(t, "the retry of "+name, move(r, "external", desk, name), engine.ErrRemembered)
		wantIs(t, name+" at the counter", move(r, "cash", desk, ""), engine.ErrPaymentFailed)
	}
	wantIs(t, "a spent payment", move(s.nights(-1, 2), "external", web, "other"), engine.ErrAlreadyBooked)
	noError(t, move(s.nights(-1, 3), "external", web, "web"))
	noError(t, move(s.nights(-1, 3), "external", web, "a retry with a new key"))
	s.has("0:101 1:101 2:101 3:101", 405_00)

	// A payment that names no money is ignored, and the first request is still answered after further changes.
	noError(t, move(s.nights(-1, 2), "cash", `{}`, ""))
	noError(t, move(s.nights(-1, 1), "external", `{"reference":"desk","amount":{"amount":0,"currency":"EUR"}}`, ""))
	noError(t, move(s.nights(-1, 3), "external", web, "web"))
	s.has("0:101 1:101", 205_00)
}
