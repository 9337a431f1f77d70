package serving

import "context"

// Bookings decides the bookings of a batch together. It is safe for concurrent use. The type parameters stand for
// engine.BookRequest, engine.ConfirmRequest and engine.Booking.
type Bookings[Request, Confirmation, Booking any] interface {
	// Begin checks a request, which may block. finish must be called once, after a Propose, and returns what Engine.Book would. It
	// seldom blocks for a prepaid payment once decided is closed. Bookings that share a log entry share that channel, and one that takes
	// no part in Propose has nil.
	Begin(ctx context.Context, r Request) (decided <-chan struct{}, finish func() (Booking, error))
	// BeginConfirm is Begin for Engine.Confirm.
	BeginConfirm(ctx context.Context, r Confirmation) (decided <-chan struct{}, finish func() (Booking, error))
	// Propose writes the bookings that have begun since its last call to their logs. It does not wait.
	Propose(ctx context.Context)
}

// BindBookings is set by package engine, and only NewBookings calls it.
var BindBookings func(engine any) any

// NewBookings returns empty Bookings of an *engine.Engine.
func NewBookings[Request, Confirmation, Booking any](e interface {
	Book(ctx context.Context, r Request) (Booking, error)
	Confirm(ctx context.Context, r Confirmation) (Booking, error)
}) Bookings[Request, Confirmation, Booking] {
	return BindBookings(e).(Bookings[Request, Confirmation, Booking])
}
