package engine_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

func withAutoPace(s *engine.EventSpec) {
	s.WaitingRoom = &engine.WaitingRoom{MaxActive: 1000, NewPerMinute: 600, Pace: "auto"}
}

func reportHealth(t *testing.T, e *engine.Engine, event string, requests, slow int) {
	t.Helper()
	noError(t, e.Rooms().ReportHealth(t.Context(), engine.HealthReport{EventID: event, Requests: requests, Slow: slow}))
}

func wantPace(t *testing.T, r engine.Room, pace int, limitedBy, reports string) {
	t.Helper()
	if r.Pace != pace || r.LimitedBy != limitedBy || r.HealthReports != reports {
		t.Errorf("pace %d, limited by %q, reports %q; want %d, %q, %q", r.Pace, r.LimitedBy, r.HealthReports, pace, limitedBy, reports)
	}
}

func TestPaceFollowsTheShop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := enginetest.Open(t)
		event := enginetest.Hall(t, e, withAutoPace, func(s *engine.EventSpec) {
			s.Channels = map[string]engine.Channel{"fans": {Key: "fans-key", SeatIDs: []string{"B-1"}}}
		})
		other := enginetest.Hall(t, e, withAutoPace, func(s *engine.EventSpec) { s.ShowTime = "11:00" })
		fan := joinWith(t, e, engine.JoinRequest{EventID: event, HolderID: "ada", ChannelKey: "fans-key"})
		for _, pace := range []int{420, 294, 205} {
			reportHealth(t, e, event, 1000, 50)
			time.Sleep(10 * time.Second)
			wantPace(t, roomOf(t, e, event), pace, "shop", "arriving")
		}
		wantPace(t, must(e.Rooms().Room(engine.WithLine(t.Context(), fan.LineID), event))(t), 205, "shop", "arriving")
		wantPace(t, roomOf(t, e, other), 600, "", "")

		time.Sleep(time.Minute)
		wantPace(t, *must(boxoffice.Of(e).OnSale(t.Context(), event))(t).Room, 205, "shop", "stopped")
		setRoom(t, e, event, engine.RoomChange{Pace: new(100)})
		reportHealth(t, e, event, 1000, 10)
		time.Sleep(10 * time.Second)
		wantPace(t, roomOf(t, e, event), 130, "shop", "arriving")

		mustChange(t, e, event, func(s *engine.EventSpec) { s.WaitingRoom.Pace = "fixed" })
		reportHealth(t, e, event, 1000, 1000)
		time.Sleep(10 * time.Second)
		wantPace(t, roomOf(t, e, event), 600, "", "")
	})
}

func TestAutoPaceStartsSlowly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := enginetest.Open(t)
		event := enginetest.Hall(t, e, withAutoPace, func(s *engine.EventSpec) { s.WaitingRoom.NewPerMinute = 10_000_000 })
		for _, holder := range holders(100) {
			join(t, e, event, holder)
		}
		room := roomOf(t, e, event)
		wantPace(t, room, 600, "ramp_up", "")
		if room.Admitted > 20 {
			t.Errorf("%d were admitted at once", room.Admitted)
		}
		wantPace(t, setRoom(t, e, event, engine.RoomChange{NewPerMinute: new(300)}), 300, "new_per_minute", "")
		wantPace(t, setRoom(t, e, event, engine.RoomChange{MaxActive: new(5)}), 300, "max_active", "")
	})
}

// troubledProvider is a sandbox that takes some time to authorize, and may then fail or send the buyer to the bank.
type troubledProvider struct {
	*payment.Sandbox
	delay  time.Duration
	err    error
	atBank bool
}

func (p troubledProvider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	select {
	case <-ctx.Done():
		return payment.Payment{}, ctx.Err()
	case <-time.After(p.delay):
	}
	switch {
	case p.err != nil:
		return payment.Payment{}, p.err
	case p.atBank:
		return p.Lookup(ctx, c)
	}
	return p.Sandbox.Authorize(ctx, c)
}

func (p troubledProvider) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	if p.atBank {
		return payment.Payment{ID: c.Key, Status: payment.Pending, Amount: c.Amount, Next: []byte(`{"type":"confirm"}`)}, nil
	}
	return p.Sandbox.Lookup(ctx, c)
}

// rationedProvider responds at once, but calls queue for its rate limit.
type rationedProvider struct{ *payment.Sandbox }

func (rationedProvider) Limits() payment.Limits { return payment.Limits{PerSecond: 1} }

func TestPaceFollowsPayments(t *testing.T) {
	sandbox := func() *payment.Sandbox { return payment.NewSandbox(100) }
	for name, c := range map[string]struct {
		provider  payment.Provider
		pace      int
		limitedBy string
	}{
		"fast":        {troubledProvider{Sandbox: sandbox(), delay: 2 * time.Second}, 600, ""},
		"at the bank": {troubledProvider{Sandbox: sandbox(), atBank: true}, 600, ""},
		"slow":        {troubledProvider{Sandbox: sandbox(), delay: 6 * time.Second}, 420, "payments"},
		"hanging":     {troubledProvider{Sandbox: sandbox(), delay: time.Hour}, 420, "payments"},
		"failing":     {troubledProvider{Sandbox: sandbox(), err: errors.New("bad gateway")}, 420, "payments"},
		"queued":      {rationedProvider{sandbox()}, 420, "payments"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1, Payments: map[string]payment.Provider{"card": c.provider}}))
				event := enginetest.Hall(t, e, withAutoPace)
				other := enginetest.Hall(t, e, withAutoPace, func(s *engine.EventSpec) { s.VenueID = "rival" })
				join(t, e, other, "ada")

				var buyers sync.WaitGroup
				for _, holder := range holders(10) {
					token := admittedTo(t, e, event, holder).AdmissionToken
					hold := claim(t, e, engine.HoldRequest{EventID: event, HolderID: holder, AdmissionToken: token, Best: &engine.BestRequest{Quantity: 1}})
					buyers.Go(func() {
						_, _ = e.Book(t.Context(), engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "card", IdempotencyKey: holder})
					})
				}
				t.Cleanup(buyers.Wait)
				time.Sleep(13 * time.Second)
				wantPace(t, roomOf(t, e, event), c.pace, c.limitedBy, "")
				wantPace(t, roomOf(t, e, other), 600, "", "")

				time.Sleep(15 * time.Minute) // the holds expire
				wantPace(t, roomOf(t, e, event), 600, "", "")
			})
		})
	}
}
