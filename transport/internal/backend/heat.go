package backend

import (
	"errors"
	"time"
)

// ErrHeatPending is returned by Reader.HeatFrames on a gateway that has not received the event's heat from its upstream yet. The
// event's watchers are signalled when it arrives.
var ErrHeatPending = errors.New("usher: the event's heat has been requested from the upstream")

// DelayedHeat is implemented by HeatFrames whose viewers are counted in another process.
type DelayedHeat interface {
	// AsOf returns a time such that Looks reflects every focus that was set before it. The event's watchers are signalled when it
	// advances.
	AsOf() time.Time
}
