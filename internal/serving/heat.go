package serving

import "github.com/usherhq/usher/engine/heat"

// HeatViewer is a person who is viewing an event, and counts in its heat until Close. It must not be used concurrently.
type HeatViewer interface {
	// Look sets the focus, which is unchanged after an error. It has the errors of [heat.Sight.Focus], and ErrClosed. If too many
	// events are active, the focus is silently not counted.
	Look(at heat.Sight) error
	// LookAs is Look for a viewer that stands for 1…2²⁴ people who all view the same thing. It costs no more than one viewer.
	LookAs(people int, at heat.Sight) error
	// Focus returns the current focus, for HeatFrames.Looks.
	Focus() heat.Focus
	Close()
}

// HeatFrames produces an event's heat for a group of subscribers. Send Classes to each new subscriber, and each result of Next to
// all of them. It must not be used concurrently.
type HeatFrames interface {
	// Sections returns the number of sections in Classes.
	Sections() int
	// Classes returns the classes that were sent so far.
	Classes() heat.Snapshot
	// Next returns the classes that have changed since the last frame, up to [heat.FrameSeats] seats. The rest follow in later frames.
	Next() heat.Change
	// Looks returns the state of the foci, all at one moment, and the number of the event's viewers. It has the errors of
	// Engine.SeatMap.
	Looks(foci []heat.Focus) (looks []heat.Look, viewers int, err error)
}
