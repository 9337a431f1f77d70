package queue

import (
	"math"
	"time"

	"github.com/usherhq/usher/waitroom"
)

const (
	// A room's own rate is used once it was measured for measuredLeast. The estimate stays wider
	// until it was measured for measuredWell.
	measuredLeast = 5 * time.Second
	measuredWell  = 60 * time.Second
)

// Span is a range for a time from now, in whole seconds; Low <= High.
type Span struct{ Low, High int }

// estimateInput holds the input of an estimate.
type estimateInput struct {
	Position int           // place in the line, from 1
	Waiting  int           // tickets in the whole line
	Possible int           // those of Waiting for whom something is left; the others are skipped
	Base     time.Duration // time until admission begins
	Admitted int           // admissions in the last minute
	Near     int           // those of Waiting that are near the front
	GaveUp   int           // tickets near the front that gave up in the last minute
	Measured time.Duration // the part of the last minute that Admitted covers
	PerMin   float64       // the room's pace: planned admissions a minute
	Free     int           // free places in the shop
	Turnover float64       // sessions a minute that end while the shop is full
}

// secondsFor returns how many seconds n admissions take. If the rate was not measured, secondsFor uses the
// settings: free places are filled at the room's pace, and the others as sessions end.
func (f *estimateInput) secondsFor(n float64) float64 {
	rate, measured := f.rate()
	if measured {
		return n / rate
	}
	first := min(n, float64(f.Free))
	return first/(f.PerMin/60) + (n-first)/rate
}

// rate returns the admissions a second, and whether that rate was measured.
func (f *estimateInput) rate() (perSecond float64, measured bool) {
	if f.Measured >= measuredLeast && f.Admitted > 0 {
		return float64(f.Admitted) / f.Measured.Seconds(), true
	}
	return min(f.PerMin, f.Turnover) / 60, false
}

// eta returns how long the queue ticket at Position will wait: until admission begins, and then for
// the line. The line moves at the rate r and also shrinks because a share g of the tickets near the
// front gives up each second. With n tickets to go, n' = −r − g·n, so the wait is ln(1+x)/g with x
// = g·n/r. That equals n/r · ln(1+x)/x. eta returns nil if the line does not move.
func (f *estimateInput) eta() *Span {
	rate, measured := f.rate()
	if rate <= 0 || f.Possible == 0 && f.Waiting > 0 {
		return nil
	}
	ahead := float64(f.Position)
	if f.Waiting > 0 {
		ahead *= float64(f.Possible) / float64(f.Waiting)
	}
	t := f.secondsFor(ahead)
	if f.GaveUp > 0 && f.Near > 0 {
		if x := float64(f.GaveUp) / 60 / float64(f.Near) * t; x > 0 {
			t *= math.Log1p(x) / x
		}
	}
	low, high := 0.9*t, 1.1*t+5
	if !measured || f.Measured < measuredWell {
		low, high = 0.75*t, 1.5*t+15
	}
	base := f.Base.Seconds() // known exactly
	return &Span{Low: seconds(math.Floor(base + low)), High: seconds(math.Ceil(base + high))}
}

// seconds limits an estimate to 1e9, for lines that hardly move.
func seconds(s float64) int { return int(min(s, 1e9)) }

// Estimate returns how long a queue ticket will wait. It returns nil for a ticket that does not
// wait, and while nobody is admitted. In the lobby the range covers all places that the draw may
// give.
func Estimate(s *TicketView) *Span {
	t, info := &s.Ticket, &s.Room
	if info.State == waitroom.Paused || info.State == waitroom.Closed || !t.Possible {
		return nil
	}
	f := estimateInput{
		Waiting: int(info.Waiting), Possible: int(info.Possible), Admitted: int(info.AdmittedMinute), Near: int(info.Near), GaveUp: int(info.GaveUpNear),
		Measured: time.Duration(info.WindowMS) * time.Millisecond, PerMin: float64(info.Pace), Turnover: turnover(&info.Config),
		Free: max(int(info.Config.MaxActive)-int(info.Admitted)-int(info.InShop), 0),
	}
	if info.Phase == waitroom.Before {
		f.Base = max(0, time.Duration(info.Config.OpensAt-s.Now)*time.Millisecond)
	}
	switch t.State {
	case waitroom.Waiting:
		f.Position = int(t.Position)
		return f.eta()
	case waitroom.InLobby:
		f.Waiting, f.Possible, f.GaveUp = 0, 0, 0
		f.Position = 1
		first := f.eta()
		f.Position = int(info.InLobby)
		if last := f.eta(); first != nil {
			return &Span{first.Low, last.High}
		}
	}
	return nil
}

// turnover returns how many sessions a minute end while the shop is full.
func turnover(c *waitroom.Config) float64 {
	return float64(c.MaxActive) * 60_000 / float64(max(c.Session, 1))
}

// PerMinute returns the room's pace as shown to buyers: the measured one, or else the one from the settings.
func PerMinute(info *waitroom.RoomInfo) int {
	f := estimateInput{
		Admitted: int(info.AdmittedMinute), Measured: time.Duration(info.WindowMS) * time.Millisecond,
		PerMin: float64(info.Pace), Turnover: turnover(&info.Config),
	}
	rate, _ := f.rate()
	return int(math.Ceil(rate * 60)) // rounded up, so that a line that moves never shows 0
}
