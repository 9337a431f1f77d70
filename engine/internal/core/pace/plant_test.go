//go:build slow

package pace

import (
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/waitroom"
)

// A crowd, a waiting room and a shop are simulated on virtual time.

const (
	ticksPerSecond = 10
	capacity       = 50 // requests a second
	crowdPerSecond = 20 * capacity
)

// visit is what an admitted visitor does: a request, and after each response a pause of think ± 50 % and the next request.
type visit struct {
	requests int
	think    float64 // seconds
	varies   bool    // requests is the mean of a geometric distribution
}

// plant is the system that the controller is tested against.
type plant struct {
	visit
	// With backlog, the shop serves its capacity in order, and a response is slow after a second. Without, a response takes 2 s if the
	// last two seconds had more requests than the capacity allows.
	backlog     bool
	reportEvery int // seconds
	reporters   int
	limit       uint32
	maxActive   int     // 0: no limit
	idleSeconds int     // how long visitors keep their place after their last response; 0: they say that they are done
	quiet       int     // seconds before the crowd comes, in which the shop is a tenth busy
	atOnce      bool    // the whole crowd is there from its first second
	scale       float64 // multiplies the capacity from changeAt on; 0: it stays
	changeAt    int     // seconds since the crowd came, like failoverAt
	failoverAt  int     // 0: never
	seed        uint64
}

// second is what the shop has responded in one second.
type second struct {
	Counts
	capacity float64
	pace     uint32
	waiting  int
}

type history []second

// shares returns the share of fast responses, and how busy the shop was.
func (h history) shares() (fast, busy float64) {
	var sum Counts
	var possible float64
	for _, s := range h {
		sum = sum.Plus(s.Counts)
		possible += s.capacity
	}
	return 1 - sum.slowShare(), float64(sum.Requests) / possible
}

// moment has what is scheduled for one tick. A visitor is the number of requests that they have yet to make.
type moment struct {
	requests   []int
	responses  Counts
	departures int
}

type simulation struct {
	plant
	random   *rand.Rand
	tick     int
	schedule []moment
	present  second

	inside    int
	credit    float64
	busyUntil float64  // with backlog, in ticks
	recent    int      // requests of the last two seconds
	unsent    []Counts // by reporter
	in        Input
}

// run returns the history of the quiet time, and that of the given seconds with the crowd.
func (p plant) run(seconds int) (quiet, rush history) {
	ticks := (p.quiet + seconds) * ticksPerSecond
	s := &simulation{plant: p, random: rand.New(rand.NewPCG(p.seed, 1)), schedule: make([]moment, ticks+1), unsent: make([]Counts, p.reporters)}
	decision := Decision{Pace: min(p.limit, waitroom.StartPace)}
	controller := New(s.now(), decision)
	s.credit = float64(decision.Pace) / 60
	s.present.capacity = capacity

	var all history
	for at := -p.quiet; at < seconds; at++ {
		if p.scale != 0 && at == p.changeAt {
			s.present.capacity *= p.scale
		}
		if p.failoverAt != 0 && at == p.failoverAt {
			controller = New(s.now(), decision)
		}
		s.present.pace = decision.Pace
		decision = controller.Step(s.runSecond(at >= 0))
		all = append(all, s.present)
	}
	return all[:p.quiet], all[p.quiet:]
}

func (s *simulation) runSecond(crowd bool) Input {
	s.in = Input{Limit: s.limit, Admitting: true}
	s.present.Counts = Counts{}
	for range ticksPerSecond {
		s.arrive(crowd)
		s.admit()
		s.serve()
		s.report()
		s.tick++
	}
	s.in.Now = s.now()
	s.in.Binding = s.present.waiting > 0 && s.hasSpace()
	return s.in
}

func (s *simulation) now() time.Time { return time.UnixMilli(int64(s.tick) * 1000 / ticksPerSecond) }

func (s *simulation) hasSpace() bool { return s.maxActive == 0 || s.inside < s.maxActive }

func (s *simulation) after(seconds float64) *moment {
	return &s.schedule[min(s.tick+1+int(seconds*ticksPerSecond), len(s.schedule)-1)]
}

func (s *simulation) arrive(crowd bool) {
	perTick := 1 / float64(s.requests*ticksPerSecond) // visitors who cause one request a second
	switch {
	case !crowd:
		s.present.waiting += int(capacity/10*perTick + s.random.Float64())
	case s.atOnce:
		s.present.waiting = 1_000_000
	default:
		s.present.waiting += int(crowdPerSecond*perTick + s.random.Float64())
	}
}

// admit is the token bucket of package waitroom. Visitors take up to 2 s to notice their turn.
func (s *simulation) admit() {
	s.inside -= s.schedule[s.tick].departures
	perSecond := float64(s.present.pace) / 60
	s.credit = min(s.credit+perSecond/ticksPerSecond, max(perSecond, 1))
	for s.credit >= 1 && s.present.waiting > 0 && s.hasSpace() {
		s.credit--
		s.present.waiting--
		s.inside++
		s.in.Admitted++
		requests := s.requests
		if s.varies {
			requests = 1 + int(s.random.ExpFloat64()*(float64(requests)-0.5))
		}
		first := s.after(2 * s.random.Float64())
		first.requests = append(first.requests, requests)
	}
}

func (s *simulation) serve() {
	if old := s.tick - 2*ticksPerSecond; old >= 0 {
		s.recent -= len(s.schedule[old].requests)
	}
	for _, left := range s.schedule[s.tick].requests {
		took := s.responseTime()
		s.after(took).responses.Requests++
		if took > 1 {
			s.after(took).responses.Slow++
		}
		if left == 1 {
			s.after(took+float64(s.idleSeconds)).departures++
			continue
		}
		next := s.after(took + s.think*(0.5+s.random.Float64()))
		next.requests = append(next.requests, left-1)
	}
}

// responseTime takes a request, and returns after how many seconds the shop responds.
func (s *simulation) responseTime() float64 {
	s.recent++
	if s.backlog {
		s.busyUntil = max(s.busyUntil, float64(s.tick)) + ticksPerSecond/s.present.capacity
		return (s.busyUntil - float64(s.tick)) / ticksPerSecond
	}
	if float64(s.recent) > 2*s.present.capacity {
		return 2
	}
	return 0
}

// report gives the tick's responses to a reporter. Reporters are unevenly out of phase, and silent without traffic.
func (s *simulation) report() {
	responses := s.schedule[s.tick].responses
	s.present.Counts = s.present.Plus(responses)
	server := s.tick % s.reporters
	s.unsent[server] = s.unsent[server].Plus(responses)
	for i, counts := range s.unsent {
		phase := 13*i*i + 37*int(s.seed)
		if (s.tick+phase)%(s.reportEvery*ticksPerSecond) == 0 && counts.Requests > 0 {
			s.in.Shop = s.in.Shop.Plus(counts)
			s.in.ReportedAt = s.now()
			s.unsent[i] = Counts{}
		}
	}
}
