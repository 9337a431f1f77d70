package router

import "fmt"

// This file chooses how a request gets its seats (its Pattern) when the caller leaves that to Usher. The event's State holds signals
// that are on or off, such as "many claims lose", and the Table holds their thresholds. A "flood" is so much load that the event needs
// a waiting room.
//
// Each signal has a Band, its pair of thresholds. The explain functions word why a signal is on or off; their first argument (lost,
// perSecond, slowness or remaining) says what the signal measures. An event is "contested" while many attempts on it lose.

// Decision is a pattern and the reason for it: a sentence with the numbers that decided.
type Decision struct {
	Pattern Pattern `json:"pattern"`
	Because string  `json:"because"`
}

// Decide updates the event's signals from the measurements, and chooses a pattern for a request. now is in unix milliseconds. It
// returns the decision and the event's next state.
func Decide(in Inputs, prev State, now int64, t *Table) (Decision, State) {
	s := Sense(&in, prev, now, t)
	return Choose(&in, s, t), s
}

// Choose decides a request from the event's state. A flood at an event with a waiting room means Queue. Otherwise the number of nights
// in the request selects the rules.
func Choose(in *Inputs, s State, t *Table) Decision {
	flood := whyFlooded(in, &s, t)
	switch {
	case flood != "" && in.WaitingRoom:
		return Decision{Queue, flood}
	case in.Nights >= t.Nights:
		return decideNights(in, &s, t)
	}
	d := decideOneNight(in, &s, t)
	if flood != "" {
		d.Because += "; there is no waiting room for the flood: " + flood
	}
	return d
}

// whyFlooded says why the load is high enough to queue this holder (a flood), or returns "" if it is not. A flood is a very high rate of
// attempts, slow booking, or a crush: a fair rate of attempts of which most lose. A holder in a priority tier has a higher threshold for
// the rate, and is not queued for a crush.
func whyFlooded(in *Inputs, s *State, t *Table) string {
	rate := s.Flood
	band := t.Queue.Rate
	if in.hasPriority(t) {
		rate = s.PriorityFlood
		band = t.Queue.priorityRate()
	}
	switch {
	case rate.On:
		return explainOn(perSecond, in.AttemptRate, in, band, t)
	case s.Slow.On:
		return explainOn(slowness, milliseconds(in.LatencyP99), in, t.Queue.Latency, t)
	case s.Crush.On && s.CrushRate.On && !in.hasPriority(t):
		return explainOn(lost, in.Contention, in, t.Queue.Crush, t) + ", and " + explainOn(perSecond, in.AttemptRate, in, t.Queue.CrushRate, t)
	}
	return ""
}

// decideNights decides a request for several events ("nights"): shows of a series, or the nights of a hotel stay. One lost night makes
// the others worthless, so a contested request gets Lease, which claims all nights at once for a short time. Shows of a series also get
// Lease when few seats are left. Any other request gets Optimistic, which is rejected if the seats have changed since the buyer saw them.
func decideNights(in *Inputs, s *State, t *Table) Decision {
	several := fmt.Sprintf("%d nights at once: ", in.Nights)
	contested := s.Stay
	band := t.Lease.Stay
	if in.isShowOfSeries() {
		contested = s.Series
		band = t.Lease.Series
	}
	because := several + explainOn(lost, in.Contention, in, band, t)
	switch {
	case contested.On:
		return Decision{Lease, because}
	case in.isShowOfSeries() && s.Scarce.On:
		return Decision{Lease, several + explainOn(remaining, in.Left, in, t.Lease.SeriesLeft, t)}
	}
	return Decision{Optimistic, several + explainOff(lost, in.Contention, in, band, t)}
}

// decideOneNight decides a request for one night. Direct gives exactly the seats that were asked for, or none. A contested event gets
// SkipLocked, which replaces taken seats by others, if the request allows that. A run, which is a series with many shows a week, has a
// signal and thresholds of its own.
func decideOneNight(in *Inputs, s *State, t *Table) Decision {
	contested := s.Contested
	band := t.SkipLocked.Contention
	runNote := ""
	if in.hasManyShows(t) {
		contested = s.Run
		band = t.SkipLocked.Run
		runNote = fmt.Sprintf(", for a run of %d shows a week", in.SeriesShows)
	}
	if !contested.On {
		return Decision{Direct, explainOff(lost, in.Contention, in, band, t) + runNote}
	}
	because := explainOn(lost, in.Contention, in, band, t) + runNote
	if obstacle := whyNotReplaceable(in, t); obstacle != "" {
		return Decision{Direct, because + "; but " + obstacle}
	}
	if in.Accept == Suggest {
		because += "; other seats are only proposed"
	}
	return Decision{SkipLocked, because}
}

// whyNotReplaceable returns the reason why the seats of a contested night cannot be replaced by others,
// or "" if they can.
func whyNotReplaceable(in *Inputs, t *Table) string {
	switch {
	case !in.NamedSeats:
		return "the request names no seats to replace"
	case !in.acceptsOthers():
		return "the request accepts no other seats"
	case in.Party > t.SkipLocked.MaxParty:
		return fmt.Sprintf("a party of %d is too large to get other seats (at most %d)", in.Party, t.SkipLocked.MaxParty)
	case in.Free < max(in.Party, 1):
		return fmt.Sprintf("too few seats are free for a party of %d (%d)", in.Party, in.Free)
	}
	return ""
}
