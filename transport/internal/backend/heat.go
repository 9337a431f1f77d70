package backend

import (
	"errors"
	"time"
)

// This file declares what a gateway adds to heat, the measure of how contested an event's seats are. A gateway does not compute heat
// itself. It reports its viewers to its upstream, a node, and gets the heat back with a delay.

// ErrHeatPending is the error of Reader.HeatFrames on a gateway that has not received the event's heat yet. The event's watchers are
// signalled when it arrives.
var ErrHeatPending = errors.New("usher: the event's heat has been requested from the upstream")

// DelayedHeat is implemented by HeatFrames whose viewers are counted in another process.
type DelayedHeat interface {
	// AsOf returns a time such that Looks reflects every focus that was set before it. The event's watchers are signalled when it
	// advances.
	AsOf() time.Time
}
