package observe

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// This file bounds the rate of the request log, so that an overload does not flood it. Each reason for logging a request has a limit
// of its own. The table lines gives each reason's name and log level.

// At most linesInWindow lines are written for one reason in each window.
const (
	window        = time.Second
	linesInWindow = 20
)

// limit rate-limits the request log for one reason, such as slowness. The first line begins a window of time. When the window ends,
// one more line says how many were left out. In an overload all requests fail, so leaving a line out takes no lock.
type limit struct {
	why              reason
	log              *slog.Logger
	written, leftOut prometheus.Counter // count the lines for the metric

	count atomic.Int64 // the requests in the current window; 0 if no window is open

	mu    sync.Mutex
	timer *time.Timer // ends the window
}

func (l *limit) init(why reason, log *slog.Logger, metric *prometheus.CounterVec) {
	l.why = why
	l.log = log
	l.written = metric.WithLabelValues(lines[why].name, "written")
	l.leftOut = metric.WithLabelValues(lines[why].name, "left_out")
}

// admit reports whether a line may be written now.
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

// endWindow closes the current window, and logs how many of its lines were left out, if any.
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
