//go:build slow

package highdemand

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine"
)

// buyers is a crowd that comes at the same time.
type buyers struct {
	name  string
	count int
	// wants returns the request of buyer i, without the holder.
	wants func(i int) engine.HoldRequest
	// door is the waiting room in front of the sale; nil: there is none.
	door *door
	// again returns the next request of a buyer who was refused; nil: such buyers go home.
	again func(i, try int, refusal error) (r engine.HoldRequest, ok bool)
}

// turnout has the results of a crowd.
type turnout struct {
	s           *stage
	who         buyers
	mu          sync.Mutex
	holds       []engine.Hold // of those who got what they wanted
	attempts    int
	refusals    []error // of each refused attempt
	leftWithout []int   // buyers who left without seats
	routings    []*engine.Routing
}

// atOnce is how many buyers of a crowd are served at the same time.
const atOnce = 64

// letBuy lets a crowd buy, and records in the books what it gets.
func (s *stage) letBuy(b buyers) *turnout {
	s.t.Helper()
	o := &turnout{s: s, who: b}
	var wg sync.WaitGroup
	var next atomic.Int64
	for range min(atOnce, b.count) {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < b.count; i = int(next.Add(1)) - 1 {
				o.buy(i)
			}
		})
	}
	wg.Wait()
	s.t.Logf("%s: %d of %d served, %d attempts", b.name, len(o.holds), b.count, o.attempts)
	return o
}

func (o *turnout) buy(i int) {
	r := o.who.wants(i)
	holder := fmt.Sprintf("%s-%d", o.who.name, i)
	token := ""
	if o.who.door != nil {
		var leave func()
		token, leave = o.who.door.enter(holder)
		defer leave()
	}
	for try := 1; ; try++ {
		r.HolderID = holder
		r.AdmissionToken = token
		h, err := o.s.engine.Hold(o.s.ctx, r)
		if o.note(i, h, err) {
			return
		}
		ok := false
		if o.who.again != nil {
			r, ok = o.who.again(i, try, err)
		}
		if !ok {
			o.leave(i)
			return
		}
	}
}

// note records an attempt, and reports whether it was granted.
func (o *turnout) note(i int, h engine.Hold, err error) bool {
	if err == nil {
		o.s.books.add(h)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.attempts++
	if h.Routing != nil {
		o.routings = append(o.routings, h.Routing)
	}
	if err == nil {
		o.holds = append(o.holds, h)
		return true
	}
	if engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		o.s.t.Errorf("%s-%d: %v", o.who.name, i, err)
	}
	o.refusals = append(o.refusals, err)
	return false
}

func (o *turnout) leave(i int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.leftWithout = append(o.leftWithout, i)
}

// checkServed checks that n buyers got what they wanted, and that every refusal was this
// error.
func (o *turnout) checkServed(n int, refusal error) *turnout {
	o.s.t.Helper()
	if len(o.holds) != n || len(o.holds)+len(o.leftWithout) != o.who.count {
		o.s.t.Errorf("%s: %d of %d were served, %d went home; want %d served", o.who.name, len(o.holds), o.who.count, len(o.leftWithout), n)
	}
	for _, err := range o.refusals {
		if !errors.Is(err, refusal) {
			o.s.t.Fatalf("%s: refused with %v, want %v", o.who.name, err, refusal)
		}
	}
	return o
}

// checkAllServed checks that everybody was served, after several attempts if necessary.
func (o *turnout) checkAllServed(refusal error) *turnout {
	o.s.t.Helper()
	return o.checkServed(o.who.count, refusal)
}

// checkRouted checks that every attempt used this pattern, for these reasons.
func (o *turnout) checkRouted(pattern engine.Mode, because ...string) *turnout {
	o.s.t.Helper()
	if len(o.routings) != o.attempts {
		o.s.t.Errorf("%s: every attempt must say how it was routed, but only %d of %d do", o.who.name, len(o.routings), o.attempts)
	}
	for _, r := range o.routings {
		o.s.checkRouting(r, pattern, because...)
		if o.s.t.Failed() {
			break
		}
	}
	return o
}

// countSubstituted returns how many buyers got other seats than they wanted. These must be of the same category.
func (o *turnout) countSubstituted() (n int) {
	for _, h := range o.holds {
		for _, x := range h.Substituted {
			if o.s.category(x.Wanted) != o.s.category(x.Got) || !slices.Contains(h.SeatIDs, x.Got) || slices.Contains(h.SeatIDs, x.Wanted) {
				o.s.t.Errorf("seat %s replaced seat %s, but has another category or does not fit the hold %v", x.Got, x.Wanted, h.SeatIDs)
			}
		}
		if len(h.Substituted) > 0 {
			n++
		}
	}
	return n
}

// pair returns the i-th pair of seats in a list. After the last pair it starts again with the first.
func pair(seats []string, i int) []string {
	at := 2 * (i % (len(seats) / 2))
	return seats[at : at+2 : at+2]
}

// itemsOn returns the items of a request for the same seats on several nights.
func itemsOn(nights []string, seats ...string) (items []engine.ItemRequest) {
	for _, id := range nights {
		items = append(items, engine.ItemRequest{EventID: id, SeatIDs: seats})
	}
	return items
}

// tokens returns the fencing tokens of a hold over several nights, by event.
func tokens(h engine.Hold) map[string]uint64 {
	all := make(map[string]uint64, len(h.Items))
	for _, it := range h.Items {
		all[it.EventID] = it.FencingToken
	}
	return all
}
