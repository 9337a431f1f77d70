package payment

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/payment/internal/fields"
)

// Outcome selects what happens to a sandbox payment.
type Outcome string

// The outcomes of a sandbox payment.
const (
	OutcomeSuccess     Outcome = ""             // authorized after the delay
	OutcomeDecline     Outcome = "decline"      // declined after the delay
	OutcomeTimeout     Outcome = "timeout"      // never responds, and makes no payment
	OutcomeLate        Outcome = "late"         // authorized immediately, but responds after the delay
	OutcomeTwice       Outcome = "twice"        // processed twice under one key; the result is still one payment
	OutcomePending     Outcome = "pending"      // pending at first, then authorized after the delay
	OutcomeCaptureFail Outcome = "capture_fail" // authorized after the delay; the capture is permanently rejected
	OutcomeDispute     Outcome = "dispute"      // authorized after the delay; the buyer disputes it as soon as it is captured
)

const (
	maxDelay = 60 * time.Second
	// defaultLate is longer than checkout's timeout for a call (10 s).
	defaultLate = 12 * time.Second
	// defaultPending is long enough to see the waiting page.
	defaultPending = 3 * time.Second
)

// Options is the sandbox's payment object: {"method":"sandbox",
// "outcome"?:"decline"|"timeout"|"late"|"twice"|"pending"|"capture_fail"|"dispute","delay_ms"?:0…60000}. The
// default delay is 12 s for late, 3 s for pending and none for the others.
type Options struct {
	Outcome Outcome
	Delay   time.Duration // see the Outcomes; at most 60 s
}

// ParseOptions reads a payment object and rejects unknown fields. Empty options mean success. The error wraps
// ErrBadOptions and names the field.
func ParseOptions(raw json.RawMessage) (Options, error) {
	if len(raw) == 0 {
		return Options{}, nil
	}
	members, err := fields.Members(raw)
	if err != nil {
		return Options{}, badOption("", err.Error())
	}
	var o Options
	delayed := false
	for name, value := range members {
		switch name {
		case "method":
			err = parseMethod(value, "sandbox")
		case "outcome":
			o.Outcome, err = parseOutcome(value)
		case "delay_ms":
			delayed = true
			o.Delay, err = parseDelay(value)
		default:
			err = badOption(name, "is not a field of a sandbox payment")
		}
		if err != nil {
			return Options{}, err
		}
	}
	if !delayed {
		o.Delay = o.Outcome.delay()
	}
	return o, nil
}

func (o Outcome) delay() time.Duration {
	switch o {
	case OutcomeLate:
		return defaultLate
	case OutcomePending:
		return defaultPending
	}
	return 0
}

func parseMethod(value json.RawMessage, want string) error {
	if method, ok := fields.Text(value); !ok || method != want {
		return badOption("method", fmt.Sprintf("must be %q", want))
	}
	return nil
}

func parseOutcome(value json.RawMessage) (Outcome, error) {
	text, _ := fields.Text(value)
	switch o := Outcome(text); o {
	case OutcomeDecline, OutcomeTimeout, OutcomeLate, OutcomeTwice, OutcomePending, OutcomeCaptureFail, OutcomeDispute:
		return o, nil
	}
	return "", badOption("outcome", "must be one of decline, timeout, late, twice, pending, capture_fail, dispute")
}

func parseDelay(value json.RawMessage) (time.Duration, error) {
	ms, ok := fields.WholeNumber(value)
	if !ok || ms > maxDelay.Milliseconds() {
		return 0, badOption("delay_ms", fmt.Sprintf("must be an integer from 0 to %d", maxDelay.Milliseconds()))
	}
	return time.Duration(ms) * time.Millisecond, nil
}

func badOption(field, problem string) error {
	return &OptionError{Field: field, Problem: problem}
}
