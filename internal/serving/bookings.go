package serving

import "context"

// Bookings decides the bookings of a batch together. It is safe for concurrent use. Request and Booking stand for engine.BookRequest
// and engine.Booking.
type Bookings[Request, Booking any] interface {
	// Begin checks a request, which may block. finish must be called once, after a Propose, and returns what Engine.Book would. It
	// seldom blocks for a prepaid payment once decided is closed. Bookings that share a log entry share that channel, and one that takes
	// no part in Propose has nil.
	Begin(ctx context.Context, r Request) (decided <-chan struct{}, finish func() (Booking, error))
	// Propose writes the bookings that have begun since its last call to their logs. It does not wait.
	Propose(ctx context.Context)
}

// BindBookings returns empty Bookings of an *engine.Engine. Package engine sets it, and only NewBookings calls it.
var BindBookings func(engine any) any

// NewBookings returns empty Bookings of e, which must be an *engine.Engine.
func NewBookings[Request, Booking any](e interface {
	Book(ctx context.Context, r Request) (Booking, error)
}) Bookings[Request, Booking] {
	return BindBookings(e).(Bookings[Request, Booking])
}
