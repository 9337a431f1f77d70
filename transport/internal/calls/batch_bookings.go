package calls

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/api"
)

// isBooking reports whether a call is a booking that can be decided with others. Middleware and interceptors run around a whole call,
// which therefore cannot be suspended.
func (s *Server) isBooking(c *Call) bool {
	isDirect := c.Mount == nil && s.API.Engine != nil && s.Pipeline.Intercept == nil
	return isDirect && c.err == nil && c.Method == http.MethodPost && c.target == api.BookingPath
}

// bookTogether serves the calls at indexes, which are bookings. Each takes its ordinary route, which is suspended while one log entry
// for each group decides them all.
func (b *batch) bookTogether(ctx context.Context, calls []*Call, indexes []int) {
	bookings := serving.NewBookings(b.server.API.Engine)
	exchanges := make([]exchange, len(indexes))
	inTurn(len(indexes), func(k int) {
		x, call := &exchanges[k], calls[indexes[k]]
		x.server = b.server
		x.ctx = ctx
		x.begin(call)
		x.Bookings = bookings
		x.serve(call)
	})
	bookings.Decide(ctx)
	inTurn(len(indexes), func(k int) {
		x, i := &exchanges[k], indexes[k]
		b.server.Pipeline.Resume(&x.Request)
		b.answers[i] = b.count(calls[i], x.frame)
	})
}
