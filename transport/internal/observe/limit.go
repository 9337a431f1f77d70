package observe

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	window        = time.Second
	linesInWindow = 20
)

// limit rate-limits the request log for one reason. The first line opens a window, at whose end one more line says how many were
// left out. In an overload all requests fail, so leaving a line out takes no lock.
type limit struct {
	why              reason
	log              *slog.Logger
	written, leftOut prometheus.Counter

	count atomic.Int64 // the requests in the current window; 0 if no window is open

	mu    sync.Mutex
	timer *time.Timer
}

func (l *limit) init(why reason, log *slog.Logger, metric *prometheus.CounterVec) {
	l.why = why
	l.log = log
	l.written = metric.WithLabelValues(lines[why].name, "written")
	l.leftOut = metric.WithLabelValues(lines[why].name, "left_out")
}

func (l *limit) admit() bool {
	n := l.count.Add(1)
	if n > linesInWindow {
		l.leftOut.Inc()
		return false
	}
	if n == 1 {
		l.mu.Lock()
		l.timer = time.AfterFunc(window, l.endWindow)
		l.mu.Unlock()
	}
	l.written.Inc()
	return true
}

func (l *limit) endWindow() {
	l.mu.Lock()
	defer l.mu.Unlock() // so that Close waits for the timer's line
	if l.timer != nil {
		l.timer.Stop()
	}
	if leftOut := l.count.Swap(0) - linesInWindow; leftOut > 0 {
		l.log.Log(context.Background(), lines[l.why].level, "requests were left out of the log", "reason", lines[l.why].name, "left_out", leftOut)
	}
}
