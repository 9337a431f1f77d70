package upstream

import (
	"testing"
	"time"
)

func TestLingerFollowsTheCrowd(t *testing.T) {
	var l load
	start := time.Now()
	for _, step := range []struct{ atMS, inFlight, wantMS int }{
		{0, 1, 0}, {10, 15, 0}, {20, 64, 4}, {22, 128, 5}, {24, 320, 10}, {30, 4000, 40},
		{60, 1, 40}, {120, 1, 40}, // the batch has its responses
		{230, 1, 0}, {240, 4000, 40}, {1000, 1, 0}, // the crowd has gone
	} {
		l.note(step.inFlight)
		if got := l.linger(start.Add(time.Duration(step.atMS)*time.Millisecond), step.inFlight); got.Milliseconds() != int64(step.wantMS) {
			t.Errorf("%+v: got %v", step, got)
		}
	}
}
