package saga

import "time"

// This file handles pending payments that are no longer wanted, because the buyer has given them up or their hold has expired. A judge
// decides what follows from one response of the payment provider. Its empty Verdict writes nothing to the log, and the flags that it
// sets in Memory choose the next call.
//
// In Memory, Doubt makes the next call a lookup of the payment, voidNext makes it a void, and At is its earliest time. The checkout's
// Until is the end of its hold, on the clock of the log.

const (
	// redirectWait is how long a buyer may still pay on another site, in milliseconds of log time after the hold's end. Voiding at
	// once would fail payments whose seats are still free.
	redirectWait = 15 * 60_000
	// latePoll is the longest delay between lookups after the hold has expired. It is longer than the usual pollMax, because most of
	// these buyers have left, and providers limit lookups.
	latePoll = 30 * time.Second
)

// cancel voids a payment whose hold still stands. The void is written to the log only after the provider has confirmed it, so the buyer
// never has two payments that can succeed.
//
// If the payment is still open after the void, cancel is called again. To avoid a tight loop of voids, it alternates: one call voids at
// once, and the next schedules a lookup after a delay. voidTried remembers which is due.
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

// awaitsRedirect reports whether a pending payment stays open although its hold has expired. That is the case for up to redirectWait if
// the buyer is paying on another site, and has not given the payment up.
func (j *judge) awaitsRedirect() bool {
	return j.payment.Redirect && !j.mem.Cancelled && j.now.Log < j.checkout.Until+redirectWait
}

// pollLate schedules the next lookup of a payment that stays open after its hold has expired. The delay is random, from half of
// latePoll to all of it.
func (j *judge) pollLate() Verdict {
	j.mem.PaymentID = j.payment.ID
	j.mem.Doubt = true
	j.mem.Tries = 0
	j.mem.At = j.now.Run + spread(latePoll, latePoll, j.now.Jitter)
	return Verdict{}
}
