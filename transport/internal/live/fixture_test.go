package live

import (
	"context"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// trustAll are callers who may do everything.
type trustAll struct{}

func (trustAll) Opened(*http.Request) func(context.Context, string) (engine.Caller, error) {
	return nil
}
func (trustAll) Now(ctx context.Context) (context.Context, error) { return ctx, nil }
func (trustAll) May(context.Context, access.Right) error          { return nil }
func (trustAll) Count(engine.Caller) (func(), error)              { return func() {}, nil }

// serve returns a Server without any websocket.
func serve(t testing.TB, e *engine.Engine, queueBytes int) *Server {
	t.Helper()
	l, err := New(backend.Of(e), nil, trustAll{}, Limits{Subscriptions: 64, QueueBytes: queueBytes, Tick: time.Millisecond, Frames: 1 << 30}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	return l
}
