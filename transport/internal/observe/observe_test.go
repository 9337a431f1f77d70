package observe

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestNewIDs(t *testing.T) {
	seen := map[string]bool{}
	for range 20 * blockIDs {
		id := NewID()
		if len(id) != idLength || !IsID(id) || seen[id] {
			t.Fatalf("%q after %d ids", id, len(seen))
		}
		seen[id] = true
	}
}

func BenchmarkNewID(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		NewID()
	}
}

func TestLinesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out testkit.Log // a timer writes to it too
		o := New(slog.New(slog.NewTextHandler(&out, nil)), time.Second, nil)
		want := func(text string, n int) {
			t.Helper()
			if got := len(out.Lines(text)); got != n {
				t.Errorf("%q is there %d times, want %d:\n%s", text, got, n, out.Lines(""))
			}
		}
		for range 1000 {
			o.Log(&Request{ID: "busy", Status: 503})
		}
		o.Log(&Request{ID: "bug", Status: 500, Cause: errors.New("broken")})
		want("request_id=busy", linesInWindow)
		want("request_id=bug", 1)
		time.Sleep(window)
		synctest.Wait()
		want("reason=unavailable left_out=980", 1)

		for range linesInWindow + 3 {
			o.Log(&Request{ID: "later", Status: 503})
		}
		o.Close()
		want("request_id=later", linesInWindow)
		want("left_out=3", 1)
		want("left_out", 2)
	})
}

func TestRejectionsAreLoggedOnlyForDebugging(t *testing.T) {
	for level, want := range map[slog.Level]bool{slog.LevelInfo: false, slog.LevelDebug: true} {
		var out strings.Builder
		o := New(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: level})), time.Second, nil)
		o.Log(&Request{ID: "lost", Status: 409})
		o.Close()
		if o.MayLog(409, 0) != want || strings.Contains(out.String(), "request_id=lost") != want || o.MayLog(201, 0) {
			t.Errorf("at level %v: %q", level, &out)
		}
	}
}
