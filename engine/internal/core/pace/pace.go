// Package pace computes the automatic pace of a waiting room. Usher's claims, the payment provider and the shop each allow some pace,
// and the lowest applies. The package is pure: times and measurements are arguments.
//
// All paces are admissions a minute. Start reading at Controller.Step.
package pace

import (
	"time"

	"github.com/usherhq/usher/waitroom"
)

const (
	// Interval is the time between two calls of Controller.Step.
	Interval = time.Second
	// SlowClaim is the highest 99th percentile of the claims' latency that is healthy.
	SlowClaim = 250 * time.Millisecond
	// SlowPayment is the longest wait for a payment provider that is healthy.
	SlowPayment = 3 * time.Second
	// Window is the period over which payments and the shop are judged, because their load lags behind admissions.
	Window = 10 * time.Second

	cut  = 0.7 // what remains of a pace after a slow period
	step = 30  // by how much a low pace rises after a healthy period

	// Payments are slow if more than this share and at least this number of them are.
	slowPaymentShare = 0.2
	minSlowPayments  = 3
)

type Counts struct {
	Requests int64 `json:"requests"`
	Slow     int64 `json:"slow"`
}

func (c Counts) Plus(other Counts) Counts {
	return Counts{c.Requests + other.Requests, c.Slow + other.Slow}
}

func (c Counts) slowShare() float64 { return float64(c.Slow) / float64(max(c.Requests, 1)) }

// Input holds the state of a line, and what was measured since the last step.
type Input struct {
	Now       time.Time
	Limit     uint32 // the highest pace allowed, the setting new_per_minute
	Admitting bool   // the line has opened, and is not paused
	Binding   bool   // people wait, and only because of the pace
	Admitted  uint32

	ClaimLatency time.Duration // the 99th percentile
	Payments     Counts
	Shop         Counts
	ReportedAt   time.Time // when the shop's last report arrived; zero if none did since the last step
}

type Decision struct {
	Pace uint32
	waitroom.Pacing
}

type Controller struct {
	last Decision

	// The shop, the web site that admitted buyers use, always sets a pace. A brake sets none until its claims or payments become slow.
	claims   brake
	payments brake
	shop     shop

	window paymentWindow
}

// paymentWindow holds what was measured since payments were last judged.
type paymentWindow struct {
	Counts
	began    time.Time
	admitted uint32
}

// New returns a controller that continues from a decision of another leader or of an operator.
func New(now time.Time, from Decision) *Controller {
	c := &Controller{last: from, shop: newShop(now, from), window: paymentWindow{began: now}}
	switch from.Bottleneck {
	case waitroom.SlowClaims:
		c.claims.pace = float64(from.Pace)
	case waitroom.SlowPayments:
		c.payments.pace = float64(from.Pace)
	}
	return c
}

func (c *Controller) Step(in Input) Decision {
	c.shop.step(in, c.last)
	c.last.Reports = c.shop.reports
	if !in.Admitting {
		return c.last
	}

	c.judgeClaims(in)
	c.judgePayments(in)

	lowest := c.shop.pace
	c.last.Bottleneck = c.shop.bottleneck(in)
	if c.payments.holdsBelow(lowest) {
		lowest = c.payments.pace
		c.last.Bottleneck = waitroom.SlowPayments
	}
	if c.claims.holdsBelow(lowest) {
		lowest = c.claims.pace
		c.last.Bottleneck = waitroom.SlowClaims
	}
	c.last.Pace = min(uint32(lowest+1e-6), in.Limit) // the 1e-6 keeps a float error from truncating, say, 420 × 0.7 to 293
	return c.last
}

func (c *Controller) judgeClaims(in Input) {
	if in.ClaimLatency > SlowClaim {
		c.claims.tighten(c.last.Pace, in.Limit)
	} else {
		c.claims.loosen(c.shop.pace)
	}
}

func (c *Controller) judgePayments(in Input) {
	w := &c.window
	w.Counts = w.Plus(in.Payments)
	w.admitted += in.Admitted
	period := in.Now.Sub(w.began)
	if period < Window {
		return
	}
	switch {
	case w.slowShare() <= slowPaymentShare:
		c.payments.loosen(c.shop.pace)
	case w.Slow >= minSlowPayments:
		// A pace far above the actual admissions would take minutes of cuts to have any effect.
		used := max(float64(w.admitted)/period.Minutes(), waitroom.StartPace)
		c.payments.tighten(min(c.last.Pace, uint32(used)), in.Limit)
	}
	c.window = paymentWindow{began: in.Now}
}
