package telemetry

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func logTo(level slog.Level) (*bytes.Buffer, *slog.Logger) {
	var out bytes.Buffer
	return &out, Throttle(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: level, ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}})))
}

// A fault that occurs every second for two hours gives four lines, which count all others.
func TestOneFaultIsFewLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out, l := logTo(slog.LevelInfo)
		for i := range 7200 {
			l.Warn("it fails", "group", 3, "err", fmt.Errorf("try %d", i))
			time.Sleep(time.Second)
		}
		want := `level=WARN msg="it fails" group=3 err="try 0"
level=WARN msg="it fails" group=3 err="try 60" repeated=59
level=WARN msg="it fails" group=3 err="try 660" repeated=599
level=WARN msg="it fails" group=3 err="try 4260" repeated=3599
`
		if out.String() != want {
			t.Errorf("got\n%swant\n%s", out, want)
		}
		// After a long time without the fault, it counts as new.
		for _, want := range []string{" repeated=2939", ""} {
			out.Reset()
			time.Sleep(endedAfter)
			l.Warn("it fails", "group", 3, "err", "anew")
			if got, want := out.String(), "level=WARN msg=\"it fails\" group=3 err=anew"+want+"\n"; got != want {
				t.Errorf("after its end: got %s, want %s", got, want)
			}
		}
	})
}

func TestWhatIsAnotherFault(t *testing.T) {
	out, l := logTo(slog.LevelInfo)
	group := l.With("group", 1)
	for range 3 {
		group.Error("a")
		l.With("group", 2).Error("a")
		l.WithGroup("g").Error("a", "group", 1)
		l.Error("a", "group", 1, "hold", "h1")
		l.Error("a", "group", 1, "hold", "h2", "error", errors.New("x"))
		l.Warn("a", "group", 1)
		l.Error("b", "group", 1)
	}
	if got := strings.Count(out.String(), "\n"); got != 7 {
		t.Errorf("%d lines of 7 faults:\n%s", got, out)
	}
}

func TestWhatIsNoFaultIsWritten(t *testing.T) {
	out, l := logTo(slog.LevelDebug)
	for range 3 {
		l.Info("i")
		l.Warn("w")
	}
	if Throttle(l) != l {
		t.Error("a logger that is calm already was wrapped again")
	}
	want := "level=INFO msg=i\nlevel=WARN msg=w\n" + strings.Repeat("level=INFO msg=i\nlevel=DEBUG msg=w\n", 2)
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", out, want)
	}
}

func TestFaultsAreBounded(t *testing.T) {
	out, l := logTo(slog.LevelInfo)
	for i := range 3 * maxFaults {
		l.Warn("w", "n", i)
		l.Warn("w", "n", i)
	}
	if got := strings.Count(out.String(), "\n"); got != 3*maxFaults {
		t.Errorf("%d lines of %d faults", got, 3*maxFaults)
	}
	if seen := len(l.Handler().(*throttleHandler).faults.seen); seen > maxFaults {
		t.Errorf("%d faults are remembered", seen)
	}
}
