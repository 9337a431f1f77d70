package protect

import (
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

const pauseInstead = "to keep visitors out, use usher event room " + eventID + " --state paused; to remove the queue, stop usher protect"

// guardRoom refuses the API calls after which the gate could admit nobody. A pause, a close and a later onsale_at stay allowed:
// they are meant to keep visitors out, and everybody keeps their place.
func (n *node) guardRoom(ctx context.Context, c transport.Call, next func(context.Context) (any, error)) (any, error) {
	if c.Name == "DELETE /v1/keys/{key_id}" && n.isGateKey(c.IDs["key_id"]) {
		return nil, fmt.Errorf("%w: this is the key of usher protect. To replace it, delete %s, restart, and then revoke it", engine.ErrRoomInUse, gateKeyFile)
	}
	if c.IDs["event_id"] != eventID {
		return next(ctx)
	}
	if c.Name == "DELETE /v1/events/{event_id}" || c.Name == "POST /v1/events/{event_id}/cancel" {
		return nil, fmt.Errorf("%w: usher protect needs %s; %s", engine.ErrRoomInUse, eventID, pauseInstead)
	}
	switch request := c.Request.(type) {
	case *engine.EventChange:
		guardChange(request)
	case *engine.SeriesChange:
		if request.Settings != nil {
			guardChange(request.Settings)
		}
	}
	return next(ctx)
}

func (n *node) isGateKey(id string) bool {
	own := n.gateKeyID.Load()
	return own != nil && *own == id
}

func guardChange(request *engine.EventChange) {
	change := request.Change
	request.Change = func(spec *engine.EventSpec) error {
		if err := change(spec); err != nil {
			return err
		}
		if needs := unmetNeeds(spec); len(needs) > 0 {
			return fmt.Errorf("%w: usher protect needs %s; %s", engine.ErrRoomInUse, needs[0].what, pauseInstead)
		}
		return nil
	}
}

// A need is a setting of the event without which visitors cannot get through the queue.
type need struct {
	what  string
	isMet func(*engine.EventSpec) bool
	meet  func(*engine.EventSpec)
}

var needs = []need{
	{
		"a published event",
		func(s *engine.EventSpec) bool { return !s.Unpublished },
		func(s *engine.EventSpec) { s.Unpublished = false },
	},
	{
		"a sale without an end",
		func(s *engine.EventSpec) bool {
			return s.OffsaleAt == nil && s.OffsaleLocal == "" && s.OffsaleBeforeSeconds == nil
		},
		func(s *engine.EventSpec) {
			s.OffsaleAt = nil
			s.OffsaleBeforeSeconds = nil
		},
	},
	{
		"guest checkout",
		func(s *engine.EventSpec) bool { return s.GuestCheckout },
		func(s *engine.EventSpec) { s.GuestCheckout = true },
	},
	{
		"guests without a confirmed address, as it sends no mail",
		func(s *engine.EventSpec) bool { return !s.ConfirmEmail },
		func(s *engine.EventSpec) { s.ConfirmEmail = false },
	},
	{
		"a waiting room with the return URL " + gate.Prefix,
		func(s *engine.EventSpec) bool {
			return s.WaitingRoom != nil && slices.Contains(s.WaitingRoom.ReturnURLs, gate.Prefix)
		},
		func(s *engine.EventSpec) { s.WaitingRoom.ReturnURLs = []string{gate.Prefix} }, // the engine never removes a room
	},
}

func unmetNeeds(spec *engine.EventSpec) []need {
	return slices.DeleteFunc(slices.Clone(needs), func(n need) bool { return n.isMet(spec) })
}
