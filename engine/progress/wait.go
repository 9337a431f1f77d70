package progress

import (
	"math"
	"time"
)

// Span is a time from now, between Low and High whole seconds.
type Span struct {
	Low  int `json:"low"`
	High int `json:"high"`
}

// Pace says how fast a line moves.
type Pace struct {
	PerSecond     float64 `json:"per_second"` // admissions; 0 if unknown
	Free          int     `json:"free"`       // how many are admitted first, at FreePerSecond, until the shop is full
	FreePerSecond float64 `json:"free_per_second"`
	Share         float64 `json:"share"`            // of those who wait, the part for whom something is left; the others are skipped
	GiveUp        float64 `json:"give_up"`          // of those near the front, the part that leaves each second
	Steady        bool    `json:"steady,omitempty"` // PerSecond was measured for a whole minute
}

// ETA returns the expected wait of a ticket that still waits, from ServerTime on. It returns nil while nobody is admitted for
// the ticket's events, and while the pace is unknown.
func (d *Document) ETA(t Ticket) *Span {
	if night, _ := d.Night(t); d.Paused || night.NothingLeft {
		return nil
	}
	var opensIn time.Duration
	if d.Phase == "before" && d.OpensAt != nil {
		opensIn = max(d.OpensAt.Sub(d.ServerTime), 0)
	}
	if t.Drawn == 0 {
		return d.Pace.LobbyWait(d.InLobby, opensIn)
	}
	return d.Pace.Wait(d.Position(t), opensIn)
}

// Wait returns how long a position waits if admission begins after opensIn; nil if the line does not move.
func (p Pace) Wait(position int, opensIn time.Duration) *Span {
	if p.PerSecond <= 0 || p.FreePerSecond <= 0 || p.Share <= 0 {
		return nil
	}

	// Only the people for whom something is left take time.
	n := float64(position) * p.Share
	first := min(n, float64(p.Free))
	t := first/p.FreePerSecond + (n-first)/p.PerSecond

	// People also give up. At the rate r, with a share g giving up each second, n' = −r − g·n. That shortens the wait t = n/r by
	// the factor ln(1+x)/x, where x = g·t.
	if x := p.GiveUp * t; x > 0 {
		t *= math.Log1p(x) / x
	}

	low := 0.75 * t
	high := 1.5*t + 15
	if p.Steady {
		low = 0.9 * t
		high = 1.1*t + 5
	}
	base := opensIn.Seconds()
	return &Span{Low: seconds(math.Floor(base + low)), High: seconds(math.Ceil(base + high))}
}

// LobbyWait returns the wait of somebody in a lobby of this many people, before the draw. The range covers all positions that the draw
// may give.
func (p Pace) LobbyWait(people int, opensIn time.Duration) *Span {
	p.Share = 1
	p.GiveUp = 0
	s := p.Wait(1, opensIn)
	if s != nil {
		s.High = p.Wait(people, opensIn).High
	}
	return s
}

func seconds(s float64) int { return int(min(s, 1e9)) }
