package bench

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
)

// The crowd's times are milliseconds of the simulated clock since the opening, and negative before it. The scale multiplies
// seats, people and admissions, but not durations. A request changes neither what a buyer wants nor how long they think.

const (
	onsaleNights    = 3
	onsaleSeats     = 90_000 // of a night, at scale 1
	onsaleHolder    = 6      // seats that a holder may have
	holdSeconds     = 480
	firstUseSeconds = 120
	sessionSeconds  = 600
	longestDecision = 7 * time.Minute // buyers see their hold's countdown

	second = int64(1000)
	minute = 60 * second

	lobbyOpens  = 45 * minute // before the opening
	inLobby     = 0.65        // share of all people; arrivals increase towards the opening
	atOpening   = 0.15        // share that comes within seconds after it
	spikeMean   = 20 * second
	tailMean    = 15 * minute
	lobbyLeaves = 0.001 // share that leaves in a minute, of those who wait for the draw

	flexibleAll = 0.35 // would take any night
	flexibleOne = 0.15 // would take one other night

	picksOnMap = 0.5  // choose seats on the map; the others ask for the best
	comesLate  = 0.10 // share of the admitted who are away for up to four minutes
	neverComes = 0.03
	rejoins    = 0.5 // share of those who came too late for their admission
)

// onsaleCrowd is the number of people whose first choice is night 1, 2 and 3, at scale 1.
var onsaleCrowd = [onsaleNights]float64{2_100_000, 1_800_000, 1_600_000}

// onsaleHabits returns how people behave in the shop. Without a waiting room (gated is false), everybody has the page open at the
// opening, and tries more often.
func onsaleHabits(gated bool) *buyer.Habits {
	h := &buyer.Habits{
		Parties: []uint8{1, 1, 2, 2, 2, 2, 2, 2, 3, 3, 4, 4, 4, 5, 6},
		Tries:   5, Shrinks: 0.5, Releases: 0.07, Abandons: 0.08,
		Choosing: buyer.Thinking(25*time.Second, 3*time.Minute),
		Retrying: buyer.Thinking(6*time.Second, time.Minute),
		Deciding: buyer.Thinking(75*time.Second, longestDecision),
	}
	if !gated {
		h.Tries = 20
		h.Choosing = func(rng *rand.Rand) time.Duration {
			return time.Duration(exponential(rng, 3*second)) * time.Millisecond
		}
	}
	return h
}

type fanState uint8

const (
	fanAbsent  fanState = iota
	fanInLobby          // until the draw is known to be done
	fanWaits
	fanAdmitted // but not in the shop yet
	fanInside
	fanBooked
	fanGone
)

// fan is one person. It is kept small, because there may be millions.
type fan struct {
	buyer.Buyer
	arrives     int32  // when the person comes
	estimatedAt int32  // when the person read the estimated wait
	estimate    int32  // estimated wait at estimatedAt; 0: none
	ticket      uint32 // the number of the person's queue ticket; 0 before joining
	first       uint8  // night wanted most
	otherNights uint8  // how many other nights they would take, in order after first
	tier        uint8  // index in fanTiers
	state       fanState
}

// newCrowdOf is deterministic, so that both sales get the same people.
func newCrowdOf(scale float64, seed uint64) []fan {
	rng := rand.New(rand.NewPCG(seed, 1))
	habits := onsaleHabits(true)
	var fans []fan
	for night, n := range onsaleCrowd {
		for range int(math.Ceil(n * scale)) {
			fans = append(fans, newFan(rng, habits.New(rng), uint8(night)))
		}
	}
	return fans
}

func newFan(rng *rand.Rand, b buyer.Buyer, night uint8) fan {
	f := fan{Buyer: b, first: night, arrives: int32(arrival(rng))}
	switch x := rng.Float64(); {
	case x < flexibleAll:
		f.otherNights = onsaleNights - 1
	case x < flexibleAll+flexibleOne:
		f.otherNights = 1
	}

	switch x := rng.Float64(); {
	case x < 0.01:
		f.tier = 2
	case x < 0.06:
		f.tier = 1
	}
	return f
}

var fanTiers = [...]string{"", "gold", "platinum"}

func arrival(rng *rand.Rand) int64 {
	switch x := rng.Float64(); {
	case x < inLobby:
		// The square root makes arrivals more frequent as the opening comes closer.
		return -int64(float64(lobbyOpens) * (1 - math.Sqrt(rng.Float64())))
	case x < inLobby+atOpening:
		return exponential(rng, spikeMean)
	}
	return min(exponential(rng, tailMean), 4*60*minute)
}

func exponential(rng *rand.Rand, mean int64) int64 { return int64(rng.ExpFloat64() * float64(mean)) }

// wants returns the i-th night that a person would take, and false if there are no more.
func (f *fan) wants(i int) (night int, ok bool) {
	return (int(f.first) + i) % onsaleNights, i <= int(f.otherNights)
}

// leaveProbability returns the probability that a waiting person gives up within a time. The hazard is per minute.
func leaveProbability(estimate time.Duration, within int64) float64 {
	hazard := min(0.002+0.0005*estimate.Minutes(), 0.04)
	return 1 - math.Exp(-hazard*float64(within)/float64(minute))
}

// reaction returns how long after the admission a person comes, and false if they never come.
func reaction(rng *rand.Rand) (after int64, ok bool) {
	switch x := rng.Float64(); {
	case x < neverComes:
		return 0, false
	case x < neverComes+comesLate:
		return rng.Int64N(240 * second), true
	}
	return buyer.Thinking(8*time.Second, time.Minute)(rng).Milliseconds(), true
}
