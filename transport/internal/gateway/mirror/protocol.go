package mirror

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

// SeatSource is a mirror's upstream. Its methods are called concurrently, and any call may reach another node than the one before. For an
// event that a visitor cannot see, they return engine.ErrUnknownEvent.
type SeatSource interface {
	Seats(context.Context, SeatsRequest) (SeatsResponse, error)
	Chart(context.Context, ChartRequest) (ChartResponse, error)
	Heat(context.Context, HeatRequest) (HeatResponse, error)
}

// SeatsRequest says what a mirror has of an event.
type SeatsRequest struct {
	EventID  string                `json:"event_id"`
	Epoch    string                `json:"epoch,omitempty"` // empty if the mirror has nothing yet
	Version  uint64                `json:"version,omitempty"`
	Stale    bool                  `json:"stale,omitempty"` // the mirror's copy is marked as possibly outdated
	Settings serving.EventRevision `json:"settings"`
	// Limited is the state of the ticket types that have a limit, as the mirror last received it. A long poll ends when it changes.
	Limited serving.LimitedTypes `json:"limited,omitempty"`
	// Wait makes the request a long poll, which ends when the mirror's copy is outdated, or after pollTimeout.
	Wait bool `json:"wait,omitempty"`
}

// SeatsResponse holds a snapshot if Epoch is not the request's, and otherwise the changes since the request's version.
type SeatsResponse struct {
	// Unpublished means that the event still exists with the request's epoch, but is no longer public. All other fields are empty.
	Unpublished bool `json:"unpublished,omitempty"`

	Epoch   string        `json:"epoch,omitempty"`
	Version uint64        `json:"version,omitempty"` // less than the request's if the upstream lags
	Stale   time.Duration `json:"stale,omitempty"`   // how long the upstream's own copy has been possibly outdated
	Tick    time.Duration `json:"tick,omitempty"`    // how long to wait before the next poll, so that changes share a response

	Settings *backend.Settings `json:"settings,omitempty"` // only if they are newer than the request's
	// Limited is sent in every response, even if it has not changed.
	Limited serving.LimitedTypes `json:"limited,omitempty"`

	Snapshot *Snapshot `json:"snapshot,omitempty"`
	// Changed holds a uvarint for each changed seat, in ascending order. Its two lowest bits are the seat's status. The other bits
	// are the distance from the previous changed seat, or from seat 0 for the first.
	Changed []byte `json:"changed,omitempty"`
	Areas   []Area `json:"areas,omitempty"` // with a snapshot all areas, otherwise those that have changed
}

type Snapshot struct {
	Chart    string `json:"chart"`    // chart.Sum, in hex
	Packed   []byte `json:"packed"`   // two bits of status for each seat, as in engine.SeatMap
	Versions []byte `json:"versions"` // each seat's version, as a uvarint
}

type Area struct {
	engine.AreaCount
	Index   uint32 `json:"index"`
	Version uint64 `json:"version"`
}

type ChartRequest struct {
	EventID string `json:"event_id"`
}

// ChartResponse holds a chart's canonical form, compressed.
type ChartResponse struct {
	Zstd []byte `json:"zstd"`
}

// HeatRequest reports all viewers of an event behind a gateway. It replaces the report before it.
type HeatRequest struct {
	EventID string  `json:"event_id"`
	Epoch   string  `json:"epoch"` // the epoch that the sights refer to; any but the current one fails with engine.ErrEpochChanged
	Sights  []Sight `json:"sights,omitempty"`
	// Follow asks for the event's heat. Without it the response is empty.
	Follow bool   `json:"follow,omitempty"`
	Frame  uint64 `json:"frame,omitempty"` // HeatResponse.Frame of the last response that the mirror has applied
}

// Sight is what some viewers look at: seats, a section, or neither. With neither, the viewers are not counted, and the response
// has the heat of the whole event.
type Sight struct {
	Seats   []uint32 `json:"seats,omitempty"`   // in chart order
	Section int      `json:"section,omitempty"` // counted from 1
	Viewers int      `json:"viewers"`
}

type HeatResponse struct {
	// Frame is a random ID, or 0 if the response is empty: without Follow, or from a gateway that has no heat yet.
	Frame   uint64         `json:"frame,omitempty"`
	Classes *heat.Snapshot `json:"classes,omitempty"` // the heat of all seats and sections; if nil, apply Change to the request's frame
	Change  heat.Change    `json:"change,omitzero"`
	Looks   []heat.Look    `json:"looks,omitempty"` // the heat of each sight of the request
	Viewers int            `json:"viewers,omitempty"`
}

const (
	// MaxEvents is the most events that a mirror follows. Each has one long poll in flight.
	MaxEvents   = 4096
	pollTimeout = 10 * time.Second

	heatInterval = time.Second
	// heatExpiry is how long a report counts, and how long heat is followed after it was last read.
	heatExpiry = 5 * time.Second
	// maxSights bounds the sights of a report, and maxViewers the sum of their viewers.
	maxSights  = 2048
	maxViewers = 1 << 24
)
