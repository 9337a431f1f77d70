package dispatch

type suspension[Out any] struct {
	until <-chan struct{}
	rest  func() (Out, error)
}

func (*suspension[Out]) Error() string { return "dispatch: the call is suspended" }

// Suspend is returned by a route's call that will get its result from rest. [Pipeline.Serve] then returns without a response, and
// [Pipeline.Resume] continues the request. Only a request with Bookings may be suspended.
func Suspend[Out any](until <-chan struct{}, rest func() (Out, error)) (none Out, _ error) {
	return none, &suspension[Out]{until, rest}
}

// SuspendedUntil returns the channel whose closing a suspended request awaits. It is nil if there is no reason to delay Resume.
func (r *Request) SuspendedUntil() <-chan struct{} { return r.until }

// Resume completes a request that Serve has left suspended. It does nothing for any other request.
func (p *Pipeline) Resume(r *Request) {
	if rest := r.rest; rest != nil {
		r.rest = nil
		p.complete(r, rest)
	}
}
