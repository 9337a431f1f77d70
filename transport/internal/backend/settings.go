package backend

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/response"
)

// maxSettings bounds Settings.Event, in bytes, because it is sent to every websocket. Only prices by seat make an event longer.
const maxSettings = 16 << 10

// Settings is an event at one revision.
type Settings struct {
	Revision serving.EventRevision `json:"revision"`
	// Event is the event as the API shows it to visitors. It is nil if it is unpublished or too long.
	Event json.RawMessage `json:"event,omitempty"`
	// Private means that staff, or buyers with access to a channel, see more than Event shows.
	Private bool `json:"private,omitempty"`
	// Limited is the status of the ticket types that have dates or a cap. It changes within a revision, so gateways get it
	// separately.
	Limited serving.LimitedTypes `json:"-"`
}

// Newer reports whether s is newer than the revision. Epochs have no order, so any different epoch counts as newer.
func (s *Settings) Newer(than serving.EventRevision) bool {
	r := s.Revision
	switch {
	case r.Epoch == "":
		return false
	case r.Epoch != than.Epoch:
		return true
	}
	newlyCancelled := r.Cancelled && !than.Cancelled
	return r.SettingsVersion > than.SettingsVersion || newlyCancelled
}

func (b *Backend) readSettings(ctx context.Context, eventID string, known serving.EventRevision) (Settings, error) {
	asStaff := engine.WithCaller(ctx, engine.Caller{}) // a caller without an identity is trusted
	s, err := b.readRevision(asStaff, eventID, known)
	if err == nil {
		s.Limited, err = b.Node.LimitedTypes(asStaff, eventID)
	}
	return s, err
}

func (b *Backend) readRevision(asStaff context.Context, eventID string, known serving.EventRevision) (s Settings, err error) {
	s.Revision, err = b.Node.EventRevision(asStaff, eventID)
	if err != nil || !s.Newer(known) {
		return s, err
	}

	e, err := b.Event(asStaff, eventID)
	s.Private = e.Audience != "" // Audience is empty if all callers get the same settings
	if err == nil && s.Private {
		var public engine.Event
		public, err = b.Event(engine.WithCaller(asStaff, engine.Caller{Identity: &access.Identity{Role: access.Nobody}}), eventID)
		if errors.Is(err, engine.ErrUnknownEvent) { // visitors may not see the event at all
			return Settings{Revision: revisionOf(&e), Private: true}, nil
		}
		e = public
	}

	e = response.Event(e)
	s.Revision = revisionOf(&e)
	if err != nil || e.Unpublished || !s.Newer(known) {
		return s, err
	}
	s.Event, err = json.Marshal(e)
	if len(s.Event) > maxSettings {
		s.Event = nil
	}
	return s, err
}

func revisionOf(e *engine.Event) serving.EventRevision {
	return serving.EventRevision{Epoch: e.Epoch, SettingsVersion: e.SettingsVersion, Cancelled: e.Status == engine.EventCancelled}
}
