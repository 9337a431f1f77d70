package bench

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

type checkoutLoad struct {
	load
	*stage
	orders bool
}

// caller buys one seat after the other. A refusal is an error, because no two callers ask for the same seat.
func (l *checkoutLoad) caller(ctx context.Context, w worker) error {
	holder := holderName(w)
	for l.Running() {
		n := l.Take(1)
		event, seat := l.Seat(n)
		if event == nil {
			break
		}
		h, err := l.Engine.Hold(ctx, engine.HoldRequest{EventID: event.ID, SeatIDs: l.SeatIDs[seat : seat+1], HolderID: holder, TTL: buyer.HoldTTL})
		if err != nil {
			return err
		}
		event.Grant(seat)
		start := time.Now()
		if err := l.pay(ctx, h, n); err != nil {
			return err
		}
		w.Count(time.Since(start), 1, 0)
	}
	return nil
}

func (l *checkoutLoad) pay(ctx context.Context, h engine.Hold, no int) error {
	r := engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"}
	seat := h.SeatIDs[0]
	if l.orders {
		r.OrderDetails = orderOf(no, seat)
	}
	b, err := l.Engine.Book(ctx, r)
	switch {
	case err != nil:
		return err
	case b.HoldID != h.HoldID || b.Status != engine.BookingBooked:
		return errors.New("the booking is not of this hold")
	case b.Email != r.Email || b.Names[seat] != r.Names[seat]:
		return errors.New("the booking's order differs from the one that was sent")
	}
	return nil
}

var firstNames = [...]string{"Ann", "Ben", "Chloé", "David", "Emma", "Farid", "Grace", "Hiro", "Ines", "Jörg", "Kate", "Luis", "Mia"}

// orderOf repeats words as real orders do, because orders are indexed by them: first names often, surnames rarely, and addresses never.
func orderOf(no int, seat string) engine.OrderDetails {
	name := firstNames[no%len(firstNames)] + " Miller" + strconv.Itoa(no%20_000)
	return engine.OrderDetails{Email: "buyer" + strconv.Itoa(no) + "@example.org", Names: map[string]string{seat: name}}
}

// entries returns the length of the Raft log of the benchmark's events, which are all in one group.
func entries(e *engine.Engine) (n uint64) {
	for _, s := range e.Admin().Status() {
		if s.Group > 0 {
			n = max(n, s.Last)
		}
	}
	return n
}
