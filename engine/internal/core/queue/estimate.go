package queue

import (
	"math"
	"time"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

// This file estimates how long a buyer will wait in a waiting room. It works out how fast the line moves: from the admissions of
// the last minute where they say something about the next, and otherwise from the room's settings. Package progress turns that into
// a range of times. A standalone room guards a website, and sells no seats.

const (
	// A room's own rate is used once it was measured for minMeasured. The estimate stays wider
	// until it was measured for steadyAfter.
	minMeasured = 5 * time.Second
	steadyAfter = 60 * time.Second

	// typicalVisit is how long the visitors of a standalone room are assumed to stay until its rate is measured. Its sessions are
	// only an upper bound, since the shop ends them when a visitor is done or idle.
	typicalVisit = 10 * time.Minute
)

// Span is a range for a time from now, in whole seconds; Low <= High.
type Span = progress.Span

// estimateInput holds what the estimate of a wait is computed from. The shop is the set of admitted buyers, at most MaxActive.
type estimateInput struct {
	Position int           // position in the line, from 1
	Waiting  int           // tickets in the whole line
	Possible int           // the waiting tickets for which something is left; the others are skipped
	Base     time.Duration // time until admission begins
	Admitted int           // admissions in the last minute
	Near     int           // the waiting tickets that are near the front
	GaveUp   int           // tickets near the front that gave up in the last minute
	Measured time.Duration // how much of the last minute Admitted covers
	PerMin   float64       // the room's pace: planned admissions a minute
	Free     int           // how many more buyers the shop can take
	Turnover float64       // sessions a minute that end while the shop is full
	InBursts bool          // the last minute says nothing about the next
}

// rate returns the admissions a second, and whether that rate was measured.
func (f *estimateInput) rate() (perSecond float64, measured bool) {
	if f.Measured >= minMeasured && f.Admitted > 0 && !f.InBursts {
		return float64(f.Admitted) / f.Measured.Seconds(), true
	}
	return min(f.PerMin, f.Turnover) / 60, false
}

// inputOf returns the input for a room, without Position and Base.
func inputOf(info *waitroom.RoomInfo) estimateInput {
	f := estimateInput{
		Waiting: int(info.Waiting), Possible: int(info.Possible), Admitted: int(info.AdmittedMinute), Near: int(info.Near), GaveUp: int(info.GaveUpNear),
		Measured: time.Duration(info.WindowMS) * time.Millisecond, PerMin: float64(info.Pace), Turnover: turnover(&info.Config),
		InBursts: isBallot(&info.Config), Free: max(int(info.Config.MaxActive)-int(info.Admitted)-int(info.InShop), 0),
	}
	if info.Config.Guarantee && int64(info.Covered) < int64(f.Free) {
		f.followGuarantee(info)
	}
	if info.Config.Standalone {
		// Admissions show how fast the line moves only if they replace visitors who have left. Otherwise they show how fast visitors
		// have arrived.
		hasSpaceForAll := f.Free > f.Waiting
		isFilling := info.Over < info.AdmittedMinute
		f.InBursts = f.InBursts || hasSpaceForAll || isFilling
	}
	return f
}

// followGuarantee applies a room's guarantee, which admits only as many buyers as the free places cover. The rate at which such a
// shop has filled says nothing about the rate at which its buyers leave.
func (f *estimateInput) followGuarantee(info *waitroom.RoomInfo) {
	shop := info.Config
	shop.MaxActive = info.Admitted + info.InShop + info.Covered
	f.Free = int(info.Covered)
	f.Turnover = turnover(&shop)
	f.InBursts = f.InBursts || f.Measured < steadyAfter || f.Admitted <= int(info.Admitted+info.InShop)
}

// pace returns how fast the line moves. If the rate was not measured, it uses the settings: the shop fills at the room's pace, and
// then takes new buyers as sessions end.
func (f *estimateInput) pace() progress.Pace {
	rate, measured := f.rate()
	p := progress.Pace{PerSecond: rate, FreePerSecond: rate, Share: 1, Steady: measured && f.Measured >= steadyAfter}
	if !measured {
		p.Free = f.Free
		p.FreePerSecond = f.PerMin / 60
	}
	if f.Waiting > 0 {
		p.Share = float64(f.Possible) / float64(f.Waiting)
	}
	if f.Near > 0 {
		p.GiveUp = float64(f.GaveUp) / 60 / float64(f.Near)
	}
	return p
}

// eta returns how long the queue ticket at Position will wait; nil if the line does not move.
func (f *estimateInput) eta() *Span { return f.pace().Wait(f.Position, f.Base) }

// Estimate returns how long a queue ticket will wait. It returns nil for a ticket that does not wait, and while nobody is admitted.
// In the lobby the range covers all positions that the draw may give.
func Estimate(s *TicketView) *Span {
	t := &s.Ticket
	info := &s.Room
	if IsPaused(info) || !t.Possible {
		return nil
	}
	f := inputOf(info)
	if info.Phase == waitroom.Before {
		f.Base = max(0, time.Duration(info.Config.OpensAt-s.Now)*time.Millisecond)
	}
	switch t.State {
	case waitroom.Waiting:
		f.Position = int(t.Position)
		return f.eta()
	case waitroom.InLobby:
		return f.pace().LobbyWait(int(info.InLobby), f.Base)
	}
	return nil
}

// LongestWait returns how long the last person in the line or the lobby will wait once admission has begun. It returns nil if
// nobody waits, and while nobody is admitted.
func LongestWait(info *waitroom.RoomInfo) *Span {
	f := inputOf(info)
	f.Position = int(info.InLobby + info.Waiting)
	if f.Position == 0 || IsPaused(info) {
		return nil
	}
	return f.eta()
}

// isBallot reports whether admissions last so long that buyers come when it suits them.
func isBallot(c *waitroom.Config) bool { return c.FirstUse >= time.Hour.Milliseconds() }

// turnover returns how many sessions a minute end while the shop is full.
func turnover(c *waitroom.Config) float64 {
	stay := max(c.Session, 1)
	if c.Standalone {
		stay = min(stay, typicalVisit.Milliseconds())
	}
	if isBallot(c) { // most of it is the wait for the buyer
		stay += c.FirstUse / 2
	}
	return float64(c.MaxActive) * 60_000 / float64(stay)
}

// PerMinute returns the room's pace as shown to buyers: the measured one, or else the one from the settings.
func PerMinute(info *waitroom.RoomInfo) int {
	f := inputOf(info)
	rate, measured := f.rate()
	switch {
	case measured || !info.Config.Standalone:
		return int(math.Ceil(rate * 60)) // rounded up, so that a line that moves never shows 0
	case f.Free > 0:
		return int(info.Pace)
	default:
		return int(math.Round(rate * 60)) // the page omits a rate of 0, whereas 1 would contradict the wait in a small room
	}
}
