package boxoffice_test

import (
	"context"
	"errors"
	"testing"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
)

func TestMain(m *testing.M) {
	testkit.Waiting(16)
	goleak.VerifyTestMain(m)
}

// must returns a call's result, and ends the test if the call failed: must(e.Event(ctx, id))(t).
func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		noError(t, err)
		return value
	}
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func errOf[T any](_ T, err error) error { return err }

func wantIs(t testing.TB, what string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("%s: %v, want %v", what, err, want)
	}
}

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

// buy books seats for Ada.
func buy(t testing.TB, e *engine.Engine, eventID string, seats ...string) engine.Booking {
	t.Helper()
	hold := must(e.Hold(t.Context(), engine.HoldRequest{EventID: eventID, SeatIDs: seats, HolderID: "ada"}))(t)
	return must(e.Book(t.Context(), engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))(t)
}

// newReports returns a service like that of Office.Reports, with a cache of its own.
func newReports(e *engine.Engine) *report.Service {
	inside := backstage.Of[engine.Booking](e)
	return report.New(inside.Catalog, inside.CheckReady)
}

// isArchived reports whether an event was evicted from memory.
func isArchived(e *engine.Engine, eventID string) (archived bool) {
	inside := backstage.Of[engine.Booking](e)
	if ref, err := inside.Catalog.Event(context.Background(), eventID); err == nil {
		_ = inside.Replicas.Reader(ref.Group).View(func(s *shard.State) { archived = s.Archived(ref.No) })
	}
	return archived
}
