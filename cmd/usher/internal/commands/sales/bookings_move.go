package sales

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/cmd/usher/internal/values"
	"github.com/usherhq/usher/engine"
)

// bookingsMoveCmd gives a booking other seats with POST /v1/bookings/{booking_id}/move.
type bookingsMoveCmd struct {
	Booking string   `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Seats   []string `arg:"" sep:"none" placeholder:"FROM=TO" help:"A seat of the booking and the seat that replaces it, e.g. A-1=C-7. If the new ones cost more, give --paid or --payment."`
	paymentFlags
	client.WriteFlags
}

// Run moves the booking.
func (c *bookingsMoveCmd) Run(ctx context.Context, t *term.Term) error {
	seats, err := values.Pairs(c.Seats, "FROM=TO, e.g. A-1=C-7")
	if err != nil {
		return err
	}
	body := map[string]any{"seats": seats}
	if err := c.addPayment(body); err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/move", body), printMove)
}

type movedBooking struct {
	engine.Booking
	Payment *engine.HoldPayment // of the difference, while it is pending
}

func printMove(t *term.Term, b *movedBooking) {
	if b.Payment != nil {
		t.Line("%s keeps its seats until the payment has succeeded: %s", b.BookingID, placesText(b.SeatIDs, b.Areas))
		return
	}
	printBooking(t, &b.Booking)
}
