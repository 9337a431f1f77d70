package router

import (
	"slices"
	"time"
)

// Inputs holds all that the choice of a pattern depends on.
type Inputs struct {
	// The signals of the event, up to LatencyP99. Only these change its State.

	Contention  float64       // share of recent attempts that lost, 0…1
	Window      time.Duration // the time that "recent" covers, for the explanation; 0 if unknown
	AttemptRate float64       // attempts a second
	Left        float64       // share of the seats that are available, 0…1
	LatencyP99  time.Duration // of booking on this node, measured on claims with strategy auto

	Free        int  // available seats
	ShowTime    bool // the event has a show time; a hotel's night has none
	Series      bool // the event belongs to a series
	SeriesShows int  // shows of the series in the week around the event, including it
	WaitingRoom bool // the event has a waiting room

	Tier       string // of the holder; "" for none
	Nights     int    // the number of events in the request
	Party      int    // seats in each event
	NamedSeats bool   // the request names its seats; otherwise it asks for the best available
	Accept     string // Exact, Suggest or Substitute
}

func (in *Inputs) hasPriority(t *Table) bool { return slices.Contains(t.Queue.PriorityTiers, in.Tier) }

func (in *Inputs) acceptsOthers() bool { return in.Accept == Substitute || in.Accept == Suggest }

func (in *Inputs) hasManyShows(t *Table) bool {
	return in.Series && in.SeriesShows >= t.SkipLocked.RunShows
}

func (in *Inputs) isShowOfSeries() bool { return in.Series && in.ShowTime }
