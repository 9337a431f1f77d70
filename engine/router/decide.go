package router

import "fmt"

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

// Choose decides a request from the event's state, in the order that the package documentation gives.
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
