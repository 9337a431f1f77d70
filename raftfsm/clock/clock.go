package clock

import (
	"sync/atomic"
	"time"
)

// Clock provides the machine's time. An embedder can replace it. Its methods must be safe for concurrent use.
//
// A paused virtual machine may have clocks that missed the pause, or a boot clock that was set back. Even then nothing is sold
// twice and no acknowledged write is lost, because both depend on a majority. Its groups get another leader within seconds, and
// their time continues there. Two things do depend on the machine's clocks:
//
//   - How long the machine keeps serving from memory as if it were still the leader (rejected claims, linearizable
//     reads, Fence). If any of the three clocks counted the pause, or the boot clock went back, this is no longer than
//     without a pause. Otherwise, these results may be stale by the length of the pause, until the machine hears from
//     another node or the leader lease has run out.
//   - When holds expire, if the machine is the only node. They never expire early, but are late by the time that the
//     monotonic clock missed. If the boot clock went back while the node was down, the downtime does not count.
type Clock interface {
	// Wall returns the time of day. It may jump.
	Wall() time.Time
	// Monotonic returns the time since an arbitrary moment in this process. It never decreases.
	Monotonic() time.Duration
	// Boot returns an id of this boot of the machine and the time since it, sleep included. An empty id means
	// that it is unknown.
	Boot() (bootID string, since time.Duration)
}

const (
	// slewDivisor limits the correction towards the wall clock to 1 ms a second, so that a hold of 8 minutes is off by less than
	// half a second.
	slewDivisor = 1000
	// slewWithin is the largest difference that is not corrected.
	slewWithin = time.Millisecond
	// adoptBeyond is how far a restarted replica may be ahead of the log's time: about the delay from an entry's stamp until it
	// is applied.
	adoptBeyond = time.Second
	// followBeyond is how far a running replica may be ahead of the log's time. It is corrected after being further ahead for
	// followFor.
	followBeyond = 100 * time.Millisecond
	followFor    = time.Second
)

// Logical is a group's time in unix milliseconds. It advances with the stamps that leaders put into entries and, between entries,
// with the monotonic clock. A wall clock that jumps does not move it, and a new leader continues from the last entry.
//
// Only the FSM's goroutine calls Applied and Follow. Any goroutine may call the other methods.
type Logical struct {
	clock  Clock
	anchor atomic.Pointer[anchor]
	last   atomic.Int64 // the highest time returned so far
	adopt  atomic.Bool  // set by EndReplay: the next entry's stamp may set the clock back

	replayed atomic.Bool
	ahead    aheadStreak // used only by Follow
}

// aheadStreak describes consecutive entries whose stamps were all behind this clock.
type aheadStreak struct {
	minExcess int64 // the least that the clock was ahead beyond followBeyond, in ms; 0 if there is no streak
	stamp     int64
	since     time.Duration
}

// anchor ties a logical time to a reading of the monotonic clock. It is replaced, never changed.
type anchor struct {
	logical int64 // unix milliseconds
	mono    time.Duration
}

// NewLogical returns a clock that starts at start, which Load returns, or at the wall clock if start is 0.
func NewLogical(c Clock, start int64) *Logical {
	if start == 0 {
		start = c.Wall().UnixMilli()
	}
	l := &Logical{clock: c}
	l.anchor.Store(&anchor{start, c.Monotonic()})
	return l
}

// EndReplay must be called when the entries that were in the log at the start have been applied. If the clock is more than a
// second ahead of the next entry, it is set back. Otherwise a wall clock that was wrong during the downtime would make this
// replica expire all holds once it leads.
func (l *Logical) EndReplay() {
	l.adopt.Store(true)
	l.replayed.Store(true)
}

// Follow is called before Applied, with own set if this process has stamped the entry. It sets back a clock that runs faster than
// the leader's, which would expire holds early once this replica is elected.
//
// Late entries also make the clock seem ahead. So a correction needs the clock to have been ahead of every entry for followFor,
// and the entries must have arrived at the pace of their stamps, whereas a backlog arrives faster.
func (l *Logical) Follow(stamp int64, own bool) {
	if own || !l.replayed.Load() {
		l.ahead = aheadStreak{}
		return
	}

	mono := l.clock.Monotonic()
	current := l.anchor.Load()
	excess := current.at(mono) - stamp - followBeyond.Milliseconds()
	if excess <= 0 {
		l.ahead = aheadStreak{}
		return
	}

	// Begin or extend the streak, and wait until it has lasted for followFor.
	if l.ahead.minExcess == 0 {
		l.ahead = aheadStreak{minExcess: excess, stamp: stamp, since: mono}
	}
	l.ahead.minExcess = min(l.ahead.minExcess, excess)
	elapsed := (mono - l.ahead.since).Milliseconds()
	stamped := stamp - l.ahead.stamp
	if elapsed < followFor.Milliseconds() {
		return
	}

	// Set the clock back if the entries arrived at the pace of their stamps, within 20%.
	paceError := max(elapsed-stamped, stamped-elapsed)
	if 5*paceError <= elapsed {
		now := current.at(mono) - l.ahead.minExcess
		if l.anchor.CompareAndSwap(current, &anchor{now, mono}) {
			l.last.Store(now)
			excess -= l.ahead.minExcess
		}
	}
	l.ahead = aheadStreak{minExcess: excess, stamp: stamp, since: mono}
}

// Applied advances the clock to the stamp of an applied entry, in unix milliseconds. An earlier stamp changes nothing, except in
// the first entry after EndReplay. Entries are always a little old when they are applied, so a clock that each one set back would
// stand still on a busy leader.
func (l *Logical) Applied(stamp int64) {
	adopt := l.adopt.Load() && l.adopt.CompareAndSwap(true, false)
	mono := l.clock.Monotonic()
	for {
		current := l.anchor.Load()
		ahead := current.at(mono) - stamp
		setBack := adopt && ahead > adoptBeyond.Milliseconds()
		if ahead >= 0 && !setBack {
			return
		}
		if l.anchor.CompareAndSwap(current, &anchor{stamp, mono}) {
			if setBack {
				l.last.Store(stamp)
			}
			return
		}
	}
}

// Now returns the time in unix milliseconds. It never goes back, except after EndReplay and in Follow.
func (l *Logical) Now() int64 {
	return l.neverLower(l.anchor.Load().at(l.clock.Monotonic()))
}

// Stamp returns the time that a leader puts into an entry: now, moved towards the wall clock by at most a
// thousandth of the time since the last correction.
func (l *Logical) Stamp() int64 {
	for {
		current := l.anchor.Load()
		mono := l.clock.Monotonic()
		now := current.at(mono)
		sinceAnchor := now - current.logical
		wallAhead := l.clock.Wall().UnixMilli() - now
		corrected := now + slew(sinceAnchor, wallAhead)
		if corrected == now {
			return l.neverLower(now)
		}
		// The anchor keeps the fraction of a millisecond, or each correction would lose as much as it corrects.
		whole := time.Duration(sinceAnchor) * time.Millisecond
		if l.anchor.CompareAndSwap(current, &anchor{corrected, current.mono + whole}) {
			return l.neverLower(corrected)
		}
	}
}

func (a *anchor) at(mono time.Duration) int64 {
	return a.logical + max(0, (mono-a.mono).Milliseconds())
}

func (l *Logical) neverLower(t int64) int64 {
	for {
		last := l.last.Load()
		if t <= last {
			return last
		}
		if l.last.CompareAndSwap(last, t) {
			return t
		}
	}
}

// slew returns the correction towards the wall clock. All values are in ms.
func slew(passed, ahead int64) int64 {
	if within := slewWithin.Milliseconds(); -within <= ahead && ahead <= within {
		return 0
	}
	limit := passed / slewDivisor
	return max(-limit, min(limit, ahead))
}
