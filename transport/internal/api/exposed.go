package api

// These methods implement [dispatch.Exposer] for the requests and results that hold more than the engine's own.

func (r *bookRequest) Exposed() any      { return &r.BookRequest }
func (r *confirmRequest) Exposed() any   { return &r.ConfirmRequest }
func (r *joinRequest) Exposed() any      { return &r.JoinRequest }
func (r *roomChange) Exposed() any       { return &r.RoomChange }
func (r *seriesChange) Exposed() any     { return &r.SeriesChange }
func (r *chartUpload) Exposed() any      { return r.Chart }
func (r *newInvitations) Exposed() any   { return &r.request }
func (r *newVouchers) Exposed() any      { return &r.request }
func (r *oldVouchers) Exposed() any      { return &r.request }
func (r *dryRunnable[T]) Exposed() any   { return &r.request }
func (r *listRequest[Q]) Exposed() any   { return &r.query }
func (r *exportRequest[Q]) Exposed() any { return &r.query }
func (r *reportRequest[Q]) Exposed() any { return &r.query }
func (r *ofStock[T]) Exposed() any       { return &r.request }
func (r *tillQuery) Exposed() any        { return &r.Span }

// Exposed makes one request of the whole file. Without an interceptor, only a batch at a time is copied.
func (f *bookingFile) Exposed() any {
	f.intercepted = new(f.request(0, len(f.Bookings)))
	return f.intercepted
}

func (r *ticketPosition) Exposed() any { return &r.Place }
func (r *onSale) Exposed() any         { return &r.OnSale }
func (r *invited) Exposed() any        { return &r.Invited }
func (r *addedVouchers) Exposed() any  { return &r.AddedVouchers }

// Exposed returns nil while the payment is pending, so that nobody takes that for a booking.
func (r *booked) Exposed() any {
	if r.holdID != "" {
		return nil
	}
	return &r.booking
}

// Exposed returns nil while the payment is pending, because nothing has moved yet.
func (r *moved) Exposed() any {
	if r.Payment != nil {
		return nil
	}
	return &r.Booking
}
