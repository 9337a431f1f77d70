package pace

import (
	"time"

	"github.com/usherhq/usher/waitroom"
)

const (
	// Silence is the time without a report after which reports count as stopped.
	Silence = 30 * time.Second

	// After people have waited for this many steps without any report, the shop is taken not to report.
	firstReportSteps = 15

	// sustainedSteps is in how many steps of a window the pace must be binding for the demand to count as sustained.
	sustainedSteps = 8
	// jitter is how much earlier than after a Window a report may arrive and still end that window.
	jitter = 500 * time.Millisecond

	// A shop is slow if more than this share and at least this number of its responses are.
	slowShopShare    = 0.02
	minSlowResponses = 5
	// If more than alarmShare of a slow shop's latest responses are slow, the pace is cut at once, and not at the window's end.
	alarmShare = 0.25
)

func (c Counts) isHealthy() bool { return c.slowShare() <= slowShopShare }
func (c Counts) isSlow() bool    { return !c.isHealthy() && c.Slow >= minSlowResponses }

// shop collects a shop's health reports into windows for the regulator.
type shop struct {
	regulator
	reports    waitroom.Reports
	lastReport time.Time

	// A window begins and ends when a report arrives, so the reports cover exactly its duration, however often the shop sends them.
	began        time.Time // zero: the next report begins a window
	counts       Counts
	admitted     uint32
	bindingSteps int
}

func newShop(now time.Time, from Decision) shop {
	r := regulator{pace: float64(from.Pace), wasSlow: from.Bottleneck == waitroom.SlowShop}
	return shop{regulator: r, reports: from.Reports, lastReport: now}
}

func (s *shop) bottleneck(in Input) waitroom.Bottleneck {
	if s.wasSlow && s.pace < float64(in.Limit) {
		return waitroom.SlowShop
	}
	return waitroom.NothingSlow
}

func (s *shop) step(in Input, last Decision) {
	reported := !in.ReportedAt.IsZero()
	if reported {
		s.reports = waitroom.ReportsArriving
		s.lastReport = in.ReportedAt
	} else if s.reports == waitroom.ReportsArriving && in.Now.Sub(s.lastReport) > Silence {
		s.reports = waitroom.ReportsStopped
	}

	// The shop's pace is not what people wait for while a brake holds it lower.
	s.counts = s.counts.Plus(in.Shop)
	s.admitted += in.Admitted

	braked := last.Bottleneck == waitroom.SlowClaims || last.Bottleneck == waitroom.SlowPayments
	binding := in.Binding && !braked
	if binding {
		s.bindingSteps++
	}

	if in.Admitting && s.counts.isSlow() && in.Shop.slowShare() > alarmShare {
		s.alarm(binding)
	}
	switch {
	case !in.Admitting || s.reports == waitroom.ReportsStopped:
		s.beginWindow(time.Time{}) // discard the window; the next report begins a new one
	case s.reports == waitroom.NoReports:
		s.rampUp(binding)
	case reported && in.ReportedAt.Sub(s.began) >= Window-jitter:
		s.judge(s.measure(binding))
		s.beginWindow(in.ReportedAt)
	}
	s.pace = min(s.pace, float64(in.Limit))
}

// rampUp raises the pace of a room whose shop has never reported.
func (s *shop) rampUp(binding bool) {
	if binding && s.bindingSteps > firstReportSteps {
		s.pace *= growth
	} else if s.pace < waitroom.StartPace {
		s.pace = min(s.pace+step, waitroom.StartPace)
	}
}

func (s *shop) beginWindow(at time.Time) {
	s.began = at
	s.counts = Counts{}
	s.admitted = 0
	s.bindingSteps = 0
}

func (s *shop) measure(binding bool) measurement {
	m := measurement{Counts: s.counts, binding: binding, timed: !s.began.IsZero()}
	m.sustained = s.bindingSteps >= sustainedSteps
	period := Window
	if m.timed {
		period = s.lastReport.Sub(s.began)
	}
	m.load = float64(s.counts.Requests) / period.Minutes()
	m.admissions = float64(s.admitted) / period.Minutes()
	if !m.timed { // the window's start is unknown, so its admissions may have taken hours
		m.admissions = min(m.admissions, s.pace)
	}
	return m
}
