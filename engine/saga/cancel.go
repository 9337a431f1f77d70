package saga

import "time"

const (
	// redirectWait is how long a buyer may still pay on another site, in milliseconds of log time after the hold's end. Voiding at
	// once would fail payments whose seats are still free.
	redirectWait = 15 * 60_000
	// latePoll is longer than pollMax, because most of these buyers have left, and providers limit lookups.
	latePoll = 30 * time.Second
)

// cancel voids a payment whose hold still stands. The log learns of it only after the provider has confirmed it, so the buyer
// never has two payments that can succeed. A void that had no effect is retried after the next poll.
func (h *judge) cancel() Verdict {
	h.m.PaymentID = h.p.ID
	h.m.Cancelled = true
	h.m.Doubt = true
	h.m.voidTried = !h.m.voidTried
	if h.m.voidTried {
		h.m.voidNext = true
	} else {
		h.m.poll(h.now)
	}
	return Verdict{}
}

// awaitsRedirect reports whether a pending payment stays open although its hold has expired.
func (h *judge) awaitsRedirect() bool {
	return h.p.Redirect && !h.m.Cancelled && h.now.Log < h.c.Until+redirectWait
}

// pollLate schedules the next lookup of such a payment.
func (h *judge) pollLate() Verdict {
	h.m.PaymentID = h.p.ID
	h.m.Doubt = true
	h.m.Tries = 0
	h.m.At = h.now.Run + spread(latePoll, latePoll, h.now.Jitter)
	return Verdict{}
}
