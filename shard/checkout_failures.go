package shard

// FailuresSince counts the checkouts of an event that have failed since a time in unix ms, rounded down to the minute. It
// costs one lookup for each minute, and is complete for the last inventory.Retention. A checkout that was paid late does not count.
func (s *State) FailuresSince(event uint32, since int64) (sum Failures) {
	for minute := since / minuteMS; minute <= s.now/minuteMS; minute++ {
		f := s.checkouts.failures[eventMinute{event, minute}]
		sum.Declined += f.Declined
		sum.Failed += f.Failed
	}
	return sum
}

// Failures counts checkouts that have ended without money.
type Failures struct {
	Declined int // by the provider
	Failed   int // for another reason, or when the money was to be captured
}

const minuteMS = 60_000

type eventMinute struct {
	event  uint32
	minute int64 // counted from 1970
}

// failureIndex counts the stored checkouts that have failed, by the minute in which they ended. It has no zero entries.
type failureIndex map[eventMinute]Failures

// count adds a failed checkout to the index if by is 1, and takes it out if by is -1.
func (x *failureIndex) count(r *checkout, by int) {
	if r.state != CheckoutDeclined && r.state != CheckoutFailed && r.state != CheckoutUncollected {
		return
	}
	if *x == nil {
		*x = failureIndex{}
	}
	at := eventMinute{r.event, r.endedAt / minuteMS}
	f := (*x)[at]
	if r.state == CheckoutDeclined || r.isKeptDecline() {
		f.Declined += by
	} else {
		f.Failed += by
	}
	(*x)[at] = f
	if f == (Failures{}) {
		delete(*x, at)
	}
}
