package queue

import (
	"math"
	"time"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

// This file estimates how long a buyer will wait in a waiting room. It works out how fast the line moves: from the admissions of
// the last minute if they predict the next minute, and otherwise from the room's settings. Package progress turns that speed into a
// range of times.
//
// The shop is the set of admitted buyers, of whom there are at most MaxActive. Buyers who come before the opening wait in the
// lobby, until a draw gives them positions. A standalone room guards a website, and sells no seats.

const (
	// A room's own rate is used once it was measured for minMeasured. The estimate stays wider
	// until it was measured for steadyAfter.
	minMeasured = 5 * time.Second
	steadyAfter = 60 * time.Second

	// typicalVisit is how long the visitors of a standalone room are assumed to stay until its rate is measured. The configured length of
	// a session would be too long a guess, because the site ends a session as soon as its visitor is done or idle.
	typicalVisit = 10 * time.Minute
)

// Span is a range for a time from now, in whole seconds; Low <= High.
type Span = progress.Span

// Estimate returns how long a queue ticket will wait. It returns nil for a ticket that does not wait, and while nobody is admitted.
// In the lobby the range covers all positions that the draw may give.
func Estimate(view *TicketView) *Span {
	ticket := &view.Ticket
	info := &view.Room
	// A ticket is Possible if it wants an event that has seats left.
	if IsPaused(info) || !ticket.Possible {
		return nil
	}
	in := inputOf(info)
	if info.Phase == waitroom.Before {
		in.Base = max(0, time.Duration(info.Config.OpensAt-view.Now)*time.Millisecond)
	}
	switch ticket.State {
	case waitroom.Waiting:
		in.Position = int(ticket.Position)
		return in.eta()
	case waitroom.InLobby:
		return in.pace().LobbyWait(int(info.InLobby), in.Base)
	}
	return nil
}

// LongestWait returns how long the last person in the line or the lobby will wait once admission has begun. It returns nil if
// nobody waits, and while nobody is admitted.
func LongestWait(info *waitroom.RoomInfo) *Span {
	in := inputOf(info)
	in.Position = int(info.InLobby + info.Waiting)
	if in.Position == 0 || IsPaused(info) {
		return nil
	}
	return in.eta()
}

// estimateInput holds the numbers from which a wait is estimated.
type estimateInput struct {
	// These fields describe the queue ticket whose wait is estimated, and its line.
	Position int           // position in the line, from 1
	Waiting  int           // tickets in the whole line
	Possible int           // the waiting tickets that want an event with seats left; the others are skipped
	Base     time.Duration // time until admission begins

	// These fields are measurements of the last minute.
	Admitted int           // admissions in the last minute
	Near     int           // the waiting tickets that are near the front
	GaveUp   int           // tickets near the front that gave up in the last minute
	Measured time.Duration // how much of the last minute Admitted covers

	// These fields follow from the settings, and apply where the measurements cannot be used.
	PerMin   float64 // the room's pace: planned admissions a minute
	Free     int     // how many more buyers the shop can take
	Turnover float64 // sessions a minute that end while the shop is full
	InBursts bool    // admissions are so uneven that the last minute does not predict the next
}

// inputOf returns the input for a room, without Position and Base.
func inputOf(info *waitroom.RoomInfo) estimateInput {
	in := estimateInput{
		Waiting:  int(info.Waiting),
		Possible: int(info.Possible),
		Admitted: int(info.AdmittedMinute),
		Near:     int(info.Near),
		GaveUp:   int(info.GaveUpNear),
		Measured: time.Duration(info.WindowMS) * time.Millisecond,
		PerMin:   float64(info.Pace),
		Turnover: turnover(&info.Config),
		InBursts: isBallot(&info.Config),
		Free:     max(int(info.Config.MaxActive)-int(info.Admitted)-int(info.InShop), 0),
	}
	if info.Config.Guarantee && int64(info.Covered) < int64(in.Free) {
		in.followGuarantee(info)
	}
	if info.Config.Standalone {
		// Admissions show how fast the line moves only if they replace visitors who have left. Otherwise they show how fast visitors
		// have arrived.
		hasSpaceForAll := in.Free > in.Waiting
		isFilling := info.Over < uint64(info.AdmittedMinute) // fewer tickets have ever ended than were admitted in the last minute
		in.InBursts = in.InBursts || hasSpaceForAll || isFilling
	}
	return in
}

// rate returns the admissions a second, and whether that rate was measured.
func (in *estimateInput) rate() (perSecond float64, measured bool) {
	if in.Measured >= minMeasured && in.Admitted > 0 && !in.InBursts {
		return float64(in.Admitted) / in.Measured.Seconds(), true
	}
	return min(in.PerMin, in.Turnover) / 60, false
}

// followGuarantee adjusts the input for a room with a guarantee, which admits a buyer only if enough places are free for everybody
// in the shop. info.Covered is how many more buyers the free places suffice for, and so replaces MaxActive as the limit.
func (in *estimateInput) followGuarantee(info *waitroom.RoomInfo) {
	shop := info.Config
	shop.MaxActive = info.Admitted + info.InShop + info.Covered
	in.Free = int(info.Covered)
	in.Turnover = turnover(&shop)

	// While the shop is still filling, admissions are fast, and say nothing about how fast buyers will leave. So the measured rate is
	// used only if it covers a whole minute, and more buyers were admitted in that minute than are inside now.
	isFilling := in.Admitted <= int(info.Admitted+info.InShop)
	in.InBursts = in.InBursts || in.Measured < steadyAfter || isFilling
}

// pace returns how fast the line moves. If the rate was not measured, it uses the settings: the shop fills at the room's pace, and
// then takes new buyers as sessions end.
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

// eta returns how long the queue ticket at Position will wait; nil if the line does not move.
func (in *estimateInput) eta() *Span { return in.pace().Wait(in.Position, in.Base) }

// isBallot reports whether buyers have an hour or more to begin using an admission (FirstUse), so that they come when it suits
// them.
func isBallot(c *waitroom.Config) bool { return c.FirstUse >= time.Hour.Milliseconds() }

// turnover returns how many sessions a minute end while the shop is full.
func turnover(c *waitroom.Config) float64 {
	stay := max(c.Session, 1) // how long one buyer occupies the shop, in ms
	if c.Standalone {
		stay = min(stay, typicalVisit.Milliseconds())
	}
	if isBallot(c) { // an admission also occupies the shop until its buyer comes, on average after half of FirstUse
		stay += c.FirstUse / 2
	}
	return float64(c.MaxActive) * 60_000 / float64(stay)
}

// PerMinute returns the room's pace as shown to buyers: the measured one, or else the one from the settings.
// A standalone room without a measured rate shows its planned pace while it has space, and otherwise the rate at which visitors are
// expected to leave, if that is lower.
func PerMinute(info *waitroom.RoomInfo) int {
	in := inputOf(info)
	rate, measured := in.rate()
	switch {
	case measured || !info.Config.Standalone:
		return int(math.Ceil(rate * 60)) // rounded up, so that a line that moves never shows 0
	case in.Free > 0:
		return int(info.Pace)
	default:
		// The rate may round to 0, which the page does not show. Rounding up to 1 would promise a faster line than the estimated wait in
		// a small room.
		return int(math.Round(rate * 60))
	}
}
