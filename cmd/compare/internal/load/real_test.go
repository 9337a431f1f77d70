//go:build linux

package load

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// The other systems must really make the checks for which the comparison gives them credit.
func TestRealChecks(t *testing.T) {
	for name, start := range map[string]system{"Redis": realRedis, "PostgreSQL": realPostgres} {
		for _, best := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, best %v", name, best), func(t *testing.T) {
				r := Real{Seats: 2 * buyer.RowSeats, Best: best, Connections: 8, Batch: 1}
				check := func(inv inventory) (Figures, error) {
					for event, test := range []func(*sale){testAdmission, testLimit, testIdempotency, testAllOrNone, testRace} {
						s := &sale{T: t, Real: r, inv: inv, event: event}
						s.must(inv.open(t.Context(), event))
						test(s)
					}
					return Figures{}, nil
				}
				err := newLab(t).Run(t.Context(), func(ctx context.Context, lab *process.Lab) error {
					_, err := start(ctx, lab, r, check)
					return err
				})
				if err != nil {
					t.Fatal(err)
				}
			})
		}
	}
}

// sale is one event under test.
type sale struct {
	*testing.T
	Real
	inv   inventory
	event int
	named int // holders and keys so far
}

func (s *sale) must(err error) {
	s.Helper()
	if err != nil {
		s.Error(err)
	}
}

func (s *sale) newName() string {
	s.named++
	return fmt.Sprint(s.event, "-", s.named)
}

// buyer admits a new holder for the time d.
func (s *sale) buyer(d time.Duration) claim {
	c := claim{event: s.event, holder: s.newName(), admission: s.newName()}
	s.must(s.inv.admit(s.Context(), []claim{c}, time.Now().Add(d)))
	return c
}

// wants returns a claim of the buyer, with a new key, for the n seats from first on, or for the best n.
func (s *sale) wants(c claim, first, n int) claim {
	c.key = s.newName()
	c.quantity = n
	c.seats = nil
	for i := 0; i < n && !s.Best; i++ {
		c.seats = append(c.seats, first+i)
	}
	return c
}

// expect makes the claim, and checks the reason for its refusal and how many seats are sold afterwards.
func (s *sale) expect(c claim, refused string, sold int) response {
	s.Helper()
	got, err := s.inv.claim(s.Context(), 0, []claim{c})
	if err != nil {
		s.Error(err)
		return response{}
	}
	free, err := s.inv.free(s.Context(), s.event)
	s.must(err)
	if got[0].refused != refused || s.Seats-len(free) != sold {
		s.Errorf("%+v: got %+v and %d seats sold, want %q and %d", c, got[0], s.Seats-len(free), refused, sold)
	}
	return got[0]
}

func testAdmission(s *sale) {
	good := s.wants(s.buyer(time.Hour), 0, 2)
	other := s.buyer(time.Hour)
	stranger := good
	borrowed := good
	stranger.holder = "stranger"
	borrowed.admission = other.admission
	s.expect(stranger, notAdmitted, 0)
	s.expect(borrowed, notAdmitted, 0)
	s.expect(s.wants(s.buyer(-time.Minute), 0, 2), notAdmitted, 0)
	s.expect(good, "", 2)
}

func testLimit(s *sale) {
	b := s.buyer(time.Hour)
	s.expect(s.wants(b, 0, buyer.PerHolder+1), overLimit, 0)
	s.expect(s.wants(b, 0, buyer.PerHolder-1), "", buyer.PerHolder-1)
	s.expect(s.wants(b, 10, 2), overLimit, buyer.PerHolder-1)
	s.expect(s.wants(b, 10, 1), "", buyer.PerHolder)
	s.expect(s.wants(b, 20, 1), overLimit, buyer.PerHolder)
}

func testIdempotency(s *sale) {
	c := s.wants(s.buyer(time.Hour), 0, 2)
	first := s.expect(c, "", 2)
	if again := s.expect(c, "", 2); !reflect.DeepEqual(again, first) || first.expires < time.Now().UnixMilli() {
		s.Errorf("first %+v, then %+v", first, again)
	}
	changed := s.wants(c, 4, 4)
	changed.key = c.key
	s.expect(changed, keyReused, 2)
	if next := s.expect(s.wants(c, 4, 4), "", 6); next.hold <= first.hold { // the retry did not count for the limit
		s.Errorf("hold %d after hold %d", next.hold, first.hold)
	}
}

// testAllOrNone leaves two seats free at the end of each row.
func testAllOrNone(s *sale) {
	sold := 0
	for _, row := range []int{0, buyer.RowSeats} {
		for seat := row; seat+4 <= row+buyer.RowSeats; seat += 4 {
			sold += 4
			if got := s.expect(s.wants(s.buyer(time.Hour), seat, 4), "", sold); !slices.Equal(got.seats, []int{seat, seat + 1, seat + 2, seat + 3}) {
				s.Errorf("got seats %v, want four from %d", got.seats, seat)
			}
		}
	}
	b := s.buyer(time.Hour)
	s.expect(s.wants(b, buyer.RowSeats-3, 3), unavailable, sold)
	s.expect(s.wants(b, buyer.RowSeats-2, 3), unavailable, sold)
	s.expect(s.wants(b, buyer.RowSeats-2, 2), "", sold+2) // the refusals did not count for the limit
}

// testRace has all connections claim overlapping seats at once, each claim twice.
func testRace(s *sale) {
	claims := make([]claim, s.Connections/2)
	for i := range claims {
		claims[i] = s.wants(s.buyer(time.Hour), i, 2)
	}
	got := make([]response, s.Connections)
	var wg sync.WaitGroup
	for c := range got {
		wg.Go(func() {
			responses, err := s.inv.claim(s.Context(), c, claims[c/2:c/2+1])
			s.must(err)
			copy(got[c:], responses)
		})
	}
	wg.Wait()
	var winners []claim
	var holds []response
	for c, r := range got {
		if r.refused == "" && !slices.ContainsFunc(holds, func(h response) bool { return reflect.DeepEqual(h, r) }) {
			if slices.ContainsFunc(winners, func(w claim) bool { return w.key == claims[c/2].key }) {
				s.Errorf("two holds for one key: %+v", got)
			}
			winners, holds = append(winners, claims[c/2]), append(holds, r)
		}
	}
	free, err := s.inv.free(s.Context(), s.event)
	s.must(err)
	s.must(s.audit(winners, holds, free))
	if len(holds) == 0 {
		s.Errorf("nobody won: %+v", got)
	}
}

func TestAudit(t *testing.T) {
	claims := []claim{{quantity: 2, seats: []int{0, 1}}, {quantity: 2}}
	for name, c := range map[string]struct {
		second response
		free   []int
	}{
		"":                {response{seats: []int{2, 3}}, []int{4}},
		"refused":         {response{refused: unavailable}, []int{2, 3, 4}},
		"sold twice":      {response{seats: []int{1, 2}}, []int{3, 4}},
		"sold and free":   {response{seats: []int{2, 3}}, []int{3, 4}},
		"without holder":  {response{seats: []int{2, 3}}, nil},
		"apart":           {response{seats: []int{2, 4}}, []int{3}},
		"one seat of two": {response{seats: []int{2}}, []int{3, 4}},
		"twice, one lost": {response{seats: []int{2, 3}}, []int{3}},
	} {
		err := Real{Seats: 5}.audit(claims, []response{{seats: []int{0, 1}}, c.second}, c.free)
		if (err == nil) != (name == "") {
			t.Errorf("%q: got %v", name, err)
		}
	}
}
