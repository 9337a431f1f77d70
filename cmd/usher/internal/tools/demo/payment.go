package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/engine"
)

const (
	declineShare = 0.05
	slowShare    = 0.1 // share that takes from slowFrom to slowTo; the seats stay held meanwhile
	slowFrom     = time.Second
	slowTo       = 8 * time.Second // less than the 10 s that Book waits
	demoMethod   = "sandbox"
)

var (
	demoPayment = json.RawMessage(`{"method":"sandbox"}`)
	demoDecline = json.RawMessage(`{"method":"sandbox","outcome":"decline"}`)
)

type card struct {
	options json.RawMessage
	slow    bool
}

// drawCard makes some payments slow and declines some, so that a visitor sees all outcomes of a checkout.
func drawCard(rng *rand.Rand) card {
	switch at := rng.Float64(); {
	case at < declineShare:
		return card{options: demoDecline}
	case at < declineShare+slowShare:
		delay := slowFrom + time.Duration(rng.Int64N(int64(slowTo-slowFrom)))
		return card{options: json.RawMessage(fmt.Sprintf(`{"method":%q,"delay_ms":%d}`, demoMethod, delay.Milliseconds())), slow: true}
	}
	return card{options: demoPayment}
}

func (b *shopper) book(ctx context.Context, h engine.Hold, pay card) {
	if pay.slow {
		b.crowd.add(func(t *crowdCounts) { t.Slow++ })
	}
	booking, err := b.crowd.engine().Book(ctx, engine.BookRequest{
		HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: demoMethod, PaymentOptions: pay.options,
	})
	switch {
	case err == nil:
		b.crowd.remember(b.no, booking.BookingID)
		b.crowd.add(func(t *crowdCounts) { t.Booked++ })
	case errors.Is(err, engine.ErrPaymentDeclined):
		b.crowd.add(func(t *crowdCounts) { t.Declined++ })
	default:
		b.crowd.failed(ctx, err)
	}
}
