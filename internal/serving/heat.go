package serving

import "github.com/usherhq/usher/engine/heat"

// HeatViewer counts in an event's heat until Close. It must not be used concurrently.
type HeatViewer interface {
	// Look sets the focus, which is unchanged after an error. It has the errors of [heat.Sight.Focus], and ErrClosed. If too many
	// events are active, the focus is silently not counted.
	Look(at heat.Sight) error
	// LookAs is Look for 1…2²⁴ people who view the same thing, at the cost of one.
	LookAs(people int, at heat.Sight) error
	Focus() heat.Focus
	Close()
}

// HeatFrames produces an event's heat for a group of subscribers. Send Classes to each new subscriber, and each result of Next to
// all of them. It must not be used concurrently.
type HeatFrames interface {
	Sections() int
	Classes() heat.Snapshot
	// Next returns the changed classes of up to [heat.FrameSeats] seats. The rest follow in later frames.
	Next() heat.Change
	// Looks returns the state of the foci, all at one moment, and the number of the event's viewers. It has the errors of
	// Engine.SeatMap.
	Looks(foci []heat.Focus) (looks []heat.Look, viewers int, err error)
}
