package serving

import "context"

// Bookings decides the bookings of a batch together. Call Begin for each, from any goroutine, then Decide, and then each finish.
// Request and Booking stand for engine.BookRequest and engine.Booking.
type Bookings[Request, Booking any] interface {
	// Begin checks a request. finish must be called once, and returns what Engine.Book would. Both may block.
	Begin(ctx context.Context, r Request) (finish func() (Booking, error))
	// Decide writes the bookings to their logs, and waits for the results or the end of ctx.
	Decide(ctx context.Context)
}

// BindBookings returns empty Bookings of an *engine.Engine. Package engine sets it, and only NewBookings calls it.
var BindBookings func(engine any) any

// NewBookings returns empty Bookings of e, which must be an *engine.Engine.
func NewBookings[Request, Booking any](e interface {
	Book(ctx context.Context, r Request) (Booking, error)
}) Bookings[Request, Booking] {
	return BindBookings(e).(Bookings[Request, Booking])
}
