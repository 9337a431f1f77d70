// Package buyer is the simulated buyer of usher demo, usher bench and cmd/compare. It decides, and makes no calls: each tool
// carries out a buyer's steps against its own kind of shop, and on its own clock.
//
// Start at [Buyer.Next], the journey through the shop. Seats are named by their numbers in the chart's index, in which each
// section and each row is a consecutive range.
package buyer

import (
	"context"
	"math"
	"math/rand/v2"
	"time"
)

// Habits describe how the buyers of a crowd behave. With the zero value, they try until they have seats, and pay at once.
type Habits struct {
	Parties []uint8 // how many seats a buyer may want; one element is drawn for each buyer
	Tries   int     // how many refused claims make a buyer give up, or 0 for no limit
	Shrinks float64 // the probability that a party tries with one person less after the outcome NoRoom

	// Releases and Abandons are the shares of buyers who, after getting seats, release them or let the hold expire. The rest pay.
	Releases, Abandons float64

	// These are the pauses before the first claim, before each further claim, and between getting seats and acting on them. A nil
	// Pause takes no time.
	Choosing, Retrying, Deciding Pause
}

// UsualParties have 1 (20 %), 2 (50 %), 3 (10 %) or 4 (20 %) people.
var UsualParties = []uint8{1, 1, 2, 2, 2, 2, 2, 3, 4, 4}

// Pause draws how long a buyer thinks.
type Pause func(*rand.Rand) time.Duration

// Thinking returns log-normal pauses: most people decide soon, and some take much longer.
func Thinking(median, most time.Duration) Pause {
	return func(rng *rand.Rand) time.Duration {
		return min(time.Duration(float64(median)*math.Exp(0.6*rng.NormFloat64())), most)
	}
}

func (p Pause) draw(rng *rand.Rand) time.Duration {
	if p == nil {
		return 0
	}
	return p(rng)
}

type Step uint8

const (
	Pay Step = iota
	Release
	Abandon // walk away, and let the hold expire
	Claim   // look at the map, choose seats, and claim them
	Leave
)

type Outcome uint8

const (
	Entered Outcome = iota
	Held
	Refused // the buyer did not get the seats, or has lost them again
	NoRoom  // refused, because there are too few seats for the party
	Done    // the purchase is over, or there is nothing to buy
)

// Buyer is one person. It is kept small, because there may be millions.
type Buyer struct {
	Party    uint8 // seats wanted
	Intent   Step  // what the buyer will do with a hold: Pay, Release or Abandon
	Refusals uint16
}

func (h *Habits) New(rng *rand.Rand) Buyer { return Buyer{Party: h.Parties[rng.IntN(len(h.Parties))]} }

// Next returns what the buyer does after an outcome, and how much later. rng may be nil if the habits leave nothing to chance.
func (b *Buyer) Next(h *Habits, rng *rand.Rand, last Outcome) (Step, time.Duration) {
	switch last {
	case Entered:
		b.Intent = h.drawIntent(rng)
		return Claim, h.Choosing.draw(rng)
	case Held:
		return b.Intent, h.Deciding.draw(rng)
	case Done:
		return Leave, 0
	}

	b.Refusals++
	if h.Tries > 0 && int(b.Refusals) >= h.Tries {
		return Leave, 0
	}
	if last == NoRoom && b.Party > 1 && h.drawShrinking(rng) {
		b.Party--
	}
	return Claim, h.Retrying.draw(rng)
}

// drawShrinking does not use rng if parties never shrink.
func (h *Habits) drawShrinking(rng *rand.Rand) bool {
	return h.Shrinks > 0 && rng.Float64() < h.Shrinks
}

// drawIntent does not use rng if all buyers pay.
func (h *Habits) drawIntent(rng *rand.Rand) Step {
	if h.Releases+h.Abandons > 0 {
		switch x := rng.Float64(); {
		case x < h.Releases:
			return Release
		case x < h.Releases+h.Abandons:
			return Abandon
		}
	}
	return Pay
}

// Visit takes the buyer through the shop in real time. It calls do for each step except Leave.
func (b *Buyer) Visit(ctx context.Context, h *Habits, rng *rand.Rand, do func(Step) (Outcome, error)) (err error) {
	for last := Entered; err == nil; {
		step, pause := b.Next(h, rng, last)
		if step == Leave {
			break
		}
		if pause > 0 {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(pause):
			}
		}
		last, err = do(step)
	}
	return err
}
