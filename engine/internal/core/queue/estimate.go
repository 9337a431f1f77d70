package queue

import (
	"math"
	"time"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

// A buyer is told a wait only if the line's speed is known: from the admissions of the last minute, or from the room's pace while
// the shop has space for all who wait. Nobody knows in advance how long buyers stay, and a guess can be ten times too long. Staff
// have to plan a sale before it opens, so they get such a guess from the settings.
//
// The "shop" is the set of admitted buyers, of whom there are at most MaxActive.

const (
	// A room's own rate is used once it was measured for minMeasured. The estimate stays wider
	// until it was measured for steadyAfter.
	minMeasured = 5 * time.Second
	steadyAfter = 60 * time.Second

	// minAdmitted is the fewest admissions in a minute that make a rate. A single one can be the only one in an hour.
	minAdmitted = 3

	// typicalVisit is the guessed stay in a standalone room, which guards a website. The configured session would be too long,
	// because the site ends it as soon as its visitor is done or idle.
	typicalVisit = 10 * time.Minute
)

type Span = progress.Span

// Estimate returns how long a queue ticket will wait. It returns nil for a ticket that does not wait, while nobody is admitted,
// and while the line's speed is unknown. In the lobby the range covers all positions that the draw may give.
func Estimate(view *TicketView) *Span {
	ticket := &view.Ticket
	info := &view.Room
	if IsPaused(info) || !ticket.Possible {
		return nil
	}
	in := inputOf(info)
	if info.Phase == waitroom.Before {
		in.Base = max(0, time.Duration(info.Config.OpensAt-view.Now)*time.Millisecond)
	}
	switch ticket.State {
	case waitroom.Waiting:
		return in.knownPace().Wait(int(ticket.Position), in.Base)
	case waitroom.InLobby:
		return in.knownPace().LobbyWait(int(info.InLobby), in.Base)
	}
	return nil
}

// LongestWait returns how long the last person in the line or the lobby will wait once admission has begun, for staff. It returns
// nil if nobody waits, and while nobody is admitted.
func LongestWait(info *waitroom.RoomInfo) *Span {
	in := inputOf(info)
	in.Position = int(info.InLobby + info.Waiting)
	if in.Position == 0 || IsPaused(info) {
		return nil
	}
	return in.eta()
}

type estimateInput struct {
	Position int // from 1
	Waiting  int
	Possible int           // the waiting tickets that want an event with seats left; the others are skipped
	Base     time.Duration // time until admission begins

	// These fields are measurements of the last minute.
	Admitted int
	Near     int
	GaveUp   int           // of the tickets near the front
	Measured time.Duration // how much of the last minute Admitted covers

	// These fields follow from the settings, and apply where the measurements cannot be used.
	PerMin   float64 // the room's pace
	Free     int     // how many more buyers the shop can take
	Turnover float64 // sessions a minute that end while the shop is full
	AllFit   bool    // the shop has space for all who wait, so they come in at the pace
	InBursts bool    // the last minute's admissions do not predict those of the next
}

// inputOf leaves Position and Base unset.
func inputOf(info *waitroom.RoomInfo) estimateInput {
	in := estimateInput{
		Waiting:  int(info.Waiting),
		Possible: int(info.Possible),
		Admitted: int(info.AdmittedMinute),
		Near:     int(info.Near),
		GaveUp:   int(info.GaveUpNear),
		Measured: time.Duration(info.WindowMS) * time.Millisecond,
		PerMin:   float64(info.Pace),
		Free:     max(int(info.Config.MaxActive)-int(info.Active), 0),
	}

	// With a guarantee, info.Covered, the number of further buyers that the free places suffice for, replaces MaxActive as the limit.
	shop := info.Config
	if shop.Guarantee && int64(info.Covered) < int64(in.Free) {
		shop.MaxActive = info.Admitted + info.InShop + info.Covered
		in.Free = int(info.Covered)
	}

	// Lines that compete for the room's limits get equal parts.
	if lines := 1 + info.Rivals; lines > 1 {
		shop.MaxActive = (shop.MaxActive + info.Rivals) / lines
		in.Free /= int(lines)
		in.PerMin /= float64(lines)
	}
	in.Turnover = turnover(&shop)
	in.AllFit = in.Free > 0 && in.Free >= int(info.InLobby+info.Waiting)
	in.InBursts = in.AllFit || isBallot(&shop) || !hasTurnedOver(info) || in.isBelowLimits(&shop)
	return in
}

// hasTurnedOver reports whether enough buyers have left the shop for its admissions to show how fast they leave. While it fills,
// admissions are too fast. After that they are too slow, because the first to leave are the quickest few.
func hasTurnedOver(info *waitroom.RoomInfo) bool {
	inside := int64(info.Admitted + info.InShop)
	left := int64(info.AdmittedMinute) - inside
	if info.WindowMS >= steadyAfter.Milliseconds() { // until then, info.Over may be mostly those who have left the lobby
		left = int64(info.Over) - int64(info.GaveUpMinute)
	}
	return info.AdmittedMinute >= minAdmitted && 2*left >= inside
}

// isBelowLimits reports whether the last minute had less than half of the admissions that a line gets in the long run. They then show how
// fast buyers arrived before a rush, or that the buyers of a rush are all still inside.
func (in *estimateInput) isBelowLimits(shop *waitroom.Config) bool {
	least := in.PerMin
	isFull := 10*in.Free <= int(shop.MaxActive)
	if isFull {
		longestStay := max(shop.FirstUse+shop.Session, 1)
		least = min(least, float64(shop.MaxActive)*60_000/float64(longestStay))
	}
	return 2*float64(in.Admitted) < least*in.Measured.Minutes()
}

func (in *estimateInput) rate() (perSecond float64, measured bool) {
	if in.Measured >= minMeasured && in.Admitted > 0 && !in.InBursts {
		return float64(in.Admitted) / in.Measured.Seconds(), true
	}
	return min(in.PerMin, in.Turnover) / 60, false
}

// knownPace returns the line's pace, with a PerSecond of 0 if that would be a guess.
func (in *estimateInput) knownPace() progress.Pace {
	p := in.pace()
	_, measured := in.rate()
	switch {
	case in.AllFit:
		p.PerSecond = p.FreePerSecond
	case !measured:
		p.PerSecond = 0
	}
	return p
}

// pace returns how fast the line moves. Without a measured rate it uses the settings: the shop fills at the room's pace, and then
// takes new buyers as sessions end.
func (in *estimateInput) pace() progress.Pace {
	rate, measured := in.rate()
	p := progress.Pace{PerSecond: rate, FreePerSecond: rate, Share: 1, Steady: measured && in.Measured >= steadyAfter}
	if !measured {
		p.Free = in.Free
		p.FreePerSecond = in.PerMin / 60
	}
	if in.Waiting > 0 {
		p.Share = float64(in.Possible) / float64(in.Waiting)
	}
	if in.Near > 0 {
		p.GiveUp = float64(in.GaveUp) / 60 / float64(in.Near)
	}
	return p
}

func (in *estimateInput) eta() *Span { return in.pace().Wait(in.Position, in.Base) }

// isBallot reports whether buyers have so long to use an admission that they come when it suits them.
func isBallot(c *waitroom.Config) bool { return c.FirstUse >= time.Hour.Milliseconds() }

func turnover(c *waitroom.Config) float64 {
	stay := max(c.Session, 1)
	if c.Standalone {
		stay = min(stay, typicalVisit.Milliseconds())
	}
	if isBallot(c) { // an admission also occupies the shop until its buyer comes, on average after half of FirstUse
		stay += c.FirstUse / 2
	}
	return float64(c.MaxActive) * 60_000 / float64(stay)
}

// KnownPerMinute returns the admissions a minute that buyers are told of, or 0 if they are unknown.
func KnownPerMinute(info *waitroom.RoomInfo) int {
	in := inputOf(info)
	if in.AllFit {
		return int(math.Ceil(in.PerMin))
	}
	if _, measured := in.rate(); !measured {
		return 0
	}
	return PerMinute(info)
}

// PerMinute returns the room's pace for staff: the measured one, or else the one from the settings.
func PerMinute(info *waitroom.RoomInfo) int {
	in := inputOf(info)
	rate, measured := in.rate()
	switch {
	case measured || !info.Config.Standalone:
		return int(math.Ceil(rate * 60)) // rounded up, so that a line that moves never shows 0
	case in.Free > 0:
		return int(info.Pace)
	default:
		// Rounding up to 1 would promise a faster line than the estimated wait in a small room.
		return int(math.Round(rate * 60))
	}
}
