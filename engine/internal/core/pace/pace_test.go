package pace

import (
	"testing"
	"time"

	"github.com/usherhq/usher/waitroom"
)

// line drives a controller by hand. With a crowd, it admits at its pace.
type line struct {
	*testing.T
	Decision
	controller *Controller
	in         Input
	credit     uint32 // sixtieths of an admission
}

func newLine(t *testing.T, limit uint32, crowd bool) *line {
	l := &line{T: t, in: Input{Now: time.Unix(0, 0), Limit: limit, Admitting: true, Binding: crowd}}
	l.Pace = min(limit, waitroom.StartPace)
	l.restart()
	return l
}

func (l *line) restart() { l.controller = New(l.in.Now, l.Decision) }

func (l *line) wait(seconds int) *line {
	for range seconds {
		if l.in.Binding {
			l.credit += l.Pace
		}
		l.in.Admitted = l.credit / 60
		l.credit %= 60
		l.in.Now = l.in.Now.Add(Interval)
		l.Decision = l.controller.Step(l.in)
		l.in.Shop = Counts{}
		l.in.Payments = Counts{}
		l.in.ReportedAt = time.Time{}
	}
	return l
}

// report sends a report, and lets 10 s pass.
func (l *line) report(requests, slow int64) *line {
	l.in.Shop = Counts{requests, slow}
	l.in.ReportedAt = l.in.Now
	return l.wait(10)
}

func (l *line) pay(payments, slow int64) *line {
	l.in.Payments = Counts{payments, slow}
	return l.wait(10)
}

func (l *line) want(pace uint32, why waitroom.Bottleneck) {
	l.Helper()
	if l.Pace != pace || l.Bottleneck != why {
		l.Fatalf("got %+v, want the pace %d with bottleneck %d", l.Decision, pace, why)
	}
}

func slowedTo205(t *testing.T, crowd bool) *line {
	l := newLine(t, 600, crowd)
	for _, pace := range []uint32{420, 294, 205} {
		l.report(1000, 50).want(pace, waitroom.SlowShop)
	}
	return l
}

func TestReports(t *testing.T) {
	slowedTo205(t, false).report(1000, 10).want(235, waitroom.SlowShop)
	for _, crowd := range []bool{false, true} {
		slowedTo205(t, crowd).report(3, 1).want(205, waitroom.SlowShop)

		l := slowedTo205(t, crowd)
		for range 40 {
			before := l.Pace
			l.report(1000, 10)
			if l.Pace <= before && before < 600 {
				t.Fatalf("with crowd %t, a healthy report took the pace from %d to %d", crowd, before, l.Pace)
			}
		}
		l.want(600, waitroom.NothingSlow)
	}
}

func TestPaceStaysWithoutReports(t *testing.T) {
	for _, failover := range []bool{false, true} {
		l := slowedTo205(t, true)
		if failover {
			l.restart()
		}
		l.wait(3600).want(205, waitroom.SlowShop)
		if l.Reports != waitroom.ReportsStopped {
			t.Errorf("after an hour: %+v", l.Decision)
		}
		l.report(1000, 10).want(235, waitroom.SlowShop)
	}
}

// TestRecoveryFromAnOutage has a shop that gets one request from each visitor, and so only one in a window at the lowest pace.
func TestRecoveryFromAnOutage(t *testing.T) {
	for _, crowd := range []bool{false, true} {
		l := newLine(t, 600, crowd).report(100, 0).report(100, 0)
		for range 30 {
			requests := int64(l.Pace / 6)
			l.report(requests, requests)
		}
		if l.Pace > 30 {
			t.Errorf("during the outage: %+v", l.Decision)
		}
		for range 18 {
			l.report(int64(l.Pace/6), 0)
		}
		l.want(600, waitroom.NothingSlow)
	}
}

func TestRampUpWithoutReports(t *testing.T) {
	l := newLine(t, 60_000, false)
	l.wait(3600).want(600, waitroom.NothingSlow)
	l.in.Binding = true
	l.wait(15).want(600, waitroom.NothingSlow)
	l.wait(10).want(60_000, waitroom.NothingSlow)
}

func TestUnusedPaceIsDropped(t *testing.T) {
	unused := func() *line {
		l := newLine(t, 1_000_000, false)
		l.Pace = 1_000_000
		l.restart()
		return l
	}
	unused().report(10, 0).report(10, 0).want(600, waitroom.NothingSlow)
	unused().pay(10, 10).want(420, waitroom.SlowPayments)
}

func TestSlowestApplies(t *testing.T) {
	l := newLine(t, 600, false)
	l.report(1000, 50).want(420, waitroom.SlowShop)
	l.pay(10, 2).want(420, waitroom.SlowShop)
	l.pay(10, 3).want(294, waitroom.SlowPayments)
	l.pay(2, 2).want(294, waitroom.SlowPayments)
	l.in.ClaimLatency = SlowClaim + 1
	l.wait(1).want(205, waitroom.SlowClaims)
	l.wait(9).want(30, waitroom.SlowClaims)
	l.in.ClaimLatency = SlowClaim
	l.wait(15).want(356, waitroom.SlowPayments)
	l.wait(60).want(420, waitroom.SlowShop)
}

func TestPausedLineKeepsItsPace(t *testing.T) {
	l := newLine(t, 600, false)
	l.in.Admitting = false
	l.report(1000, 1000).pay(10, 10)
	l.in.Admitting = true
	l.wait(1).want(600, waitroom.NothingSlow)
}
