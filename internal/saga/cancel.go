package saga

import "time"

const (
	// redirectWait is how long a buyer may still pay on another site, in milliseconds of log time after the hold's end. Voiding at
	// once would fail payments whose seats are still free.
	redirectWait = 15 * 60_000
	// latePoll is the longest delay between lookups after the hold has expired. Most of these buyers have left, and providers
	// limit lookups.
	latePoll = 30 * time.Second
)

// cancel voids a payment whose hold still stands. The void is logged only once the provider has confirmed it, so the buyer never
// has two payments that can succeed. While the payment stays open, voids alternate with delayed lookups to avoid a tight loop.
func (j *judge) cancel() Verdict {
	j.mem.PaymentID = j.payment.ID
	j.mem.Cancelled = true
	j.mem.Doubt = true
	if j.mem.voidTried {
		j.mem.voidTried = false
		j.mem.poll(j.now)
	} else {
		j.mem.voidTried = true
		j.mem.voidNext = true
	}
	return Verdict{}
}

func (j *judge) awaitsRedirect() bool {
	return j.payment.Redirect && !j.mem.Cancelled && j.now.Log < j.checkout.Until+redirectWait
}

func (j *judge) pollLate() Verdict {
	j.mem.PaymentID = j.payment.ID
	j.mem.Doubt = true
	j.mem.Tries = 0
	j.mem.At = j.now.Run + spread(latePoll, latePoll, j.now.Jitter)
	return Verdict{}
}
