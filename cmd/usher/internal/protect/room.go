package protect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
	"github.com/usherhq/usher/engine"
)

// keepRoom gives the embedded node a waiting room that works. Its data directory may be from a release that let an operator delete,
// cancel or disable the room's event.
func (n *node) keepRoom(ctx context.Context) error {
	event, err := n.Engine.Event(ctx, eventID)
	switch {
	case errors.Is(err, engine.ErrUnknownEvent):
		return n.createDefaultRoom(ctx)
	case err != nil:
		return err
	case event.WaitingRoom == nil || !event.WaitingRoom.Standalone:
		return fmt.Errorf("the event %s has no standalone waiting room: give --data another directory", eventID)
	case event.Status == engine.EventCancelled:
		return n.replaceCancelled(ctx, *event.WaitingRoom)
	}
	return n.repairEvent(ctx)
}

func (n *node) createDefaultRoom(ctx context.Context) error {
	room := engine.WaitingRoom{Standalone: true, MaxActive: 1000, NewPerMinute: 600, Pace: "auto", SessionSeconds: 3600}

	// The gate's key is made after the room, so a directory that has it has had a room.
	if _, err := os.Stat(filepath.Join(n.dir, gateKeyFile)); err == nil {
		n.log.Warn("usher: the waiting room was deleted, and its limits are lost; the new one has those of the flags, or else these",
			"max_active", room.MaxActive, "per_minute", room.NewPerMinute, "pace", room.Pace, "session", time.Duration(room.SessionSeconds)*time.Second)
	}
	return n.createRoom(ctx, room)
}

// replaceCancelled replaces the cancelled event by a new one with the same room, since a cancellation is final.
func (n *node) replaceCancelled(ctx context.Context, room engine.WaitingRoom) error {
	current, err := n.Engine.Rooms().Room(ctx, eventID) // the event lacks the limits of an archived room
	if err != nil {
		return err
	}
	room.MaxActive = current.MaxActive
	room.NewPerMinute = current.NewPerMinute
	n.log.Warn("usher: the waiting room was cancelled; opening a new one with its limits", "max_active", room.MaxActive, "per_minute", room.NewPerMinute)
	if err := n.Engine.DeleteEvent(ctx, engine.EventDeletion{EventID: eventID}); err != nil {
		return err
	}
	return n.createRoom(ctx, room)
}

func (n *node) createRoom(ctx context.Context, room engine.WaitingRoom) error {
	room.ReturnURLs = []string{gate.Prefix}
	_, err := n.Engine.CreateEvent(ctx, engine.EventSpec{VenueID: venueID, EventDate: eventDate, WaitingRoom: &room})
	return err
}

var errNothingToRepair = errors.New("the event has all that the gate needs")

func (n *node) repairEvent(ctx context.Context) error {
	_, err := n.Engine.ChangeEvent(ctx, engine.EventChange{EventID: eventID, Change: func(spec *engine.EventSpec) error {
		unmet := unmetNeeds(spec)
		if len(unmet) == 0 {
			return errNothingToRepair
		}
		for _, need := range unmet {
			n.log.Warn("usher: restoring a setting of the event", "event", eventID, "needs", need.what)
			need.meet(spec)
		}
		return nil
	}})
	if errors.Is(err, errNothingToRepair) {
		return nil
	}
	return err
}

func (n *node) changeRoom(ctx context.Context) error {
	f := n.flags
	if f.MaxActive != nil || f.PerMinute != nil {
		if _, err := n.Engine.Rooms().SetRoom(ctx, eventID, engine.RoomChange{MaxActive: f.MaxActive, NewPerMinute: f.PerMinute}); err != nil {
			return fmt.Errorf("--max-active, --per-minute: %w", err)
		}
	}
	sessionInRange := f.Session >= time.Second && f.Session <= 24*time.Hour
	if f.Session != 0 && !sessionInRange {
		return fmt.Errorf("--session %v: want 1s to 24h", f.Session)
	}
	if f.Pace == "" && f.Session == 0 {
		return nil
	}
	_, err := n.Engine.ChangeEvent(ctx, engine.EventChange{EventID: eventID, Change: func(spec *engine.EventSpec) error {
		room := spec.WaitingRoom
		room.Pace = cmp.Or(f.Pace, room.Pace)
		room.SessionSeconds = cmp.Or(int(f.Session.Seconds()), room.SessionSeconds)
		return nil
	}})
	return err
}
