//go:build slow

package bench

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
)

// Every feature that a real claim is said to have must be in force, or the benchmark measures a cheaper claim.
func TestRealClaimsAreChecked(t *testing.T) {
	ctx := t.Context()
	e, err := engine.Open(ctx, engine.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	s, err := newRealStage(ctx, e, Stadium(100), 1, false)
	if err != nil {
		t.Fatal(err)
	}
	for event, best := range []bool{false, true} {
		if err := s.Open(ctx, 1); err != nil {
			t.Fatal(err)
		}
		buyers := s.pairs(event, best)
		if err := s.admit(ctx, buyers); err != nil {
			t.Fatal(err)
		}
		for want, change := range map[error]func(*engine.HoldRequest){
			engine.ErrAdmissionRequired: func(r *engine.HoldRequest) { r.AdmissionToken = "" },
			engine.ErrAdmissionForeign:  func(r *engine.HoldRequest) { r.AdmissionToken = buyers[1].admission },
			engine.ErrLimitExceeded:     func(r *engine.HoldRequest) { r.SeatIDs = s.SeatIDs[:8] },
			engine.ErrOrphanSeats:       func(r *engine.HoldRequest) { r.SeatIDs = s.SeatIDs[1:3] },
		} {
			r := s.request(&buyers[0])
			r.SeatIDs = s.SeatIDs[:2]
			r.Best = nil
			r.Tickets = nil
			r.IdempotencyKey = ""
			change(&r)
			if _, err := e.Hold(ctx, r); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		for i := range buyers {
			h, err := e.Hold(ctx, s.request(&buyers[i]))
			if err != nil || len(h.SeatIDs) != 2 || h.Amount.Amount != 8000+4000+2*250 {
				t.Fatalf("buyer %d: %+v, %v", i, h, err)
			}
			s.Grant(s.Events[event], h.SeatIDs)
			if again, err := e.Hold(ctx, s.request(&buyers[i])); err != nil || again.HoldID != h.HoldID {
				t.Fatalf("retry of buyer %d: %+v, %v", i, again, err)
			}
		}
	}
	if a, err := s.Audit(ctx, maxLag, seatTaken, s.Events...); a != (Audit{}) || err != nil {
		t.Errorf("%+v, %v", a, err)
	}
}
