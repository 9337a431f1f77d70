package api

import (
	"context"
	"math"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/request"
)

// eventChanger is an engine whose events can be changed.
type eventChanger interface {
	ChangeEvent(ctx context.Context, r engine.EventChange) (engine.Event, error)
}

// reachableChanger changes only events within the caller's reach.
type reachableChanger struct {
	eventChanger
	reach withinReach
}

func (e reachableChanger) ChangeEvent(ctx context.Context, r engine.EventChange) (engine.Event, error) {
	if err := e.reach.event(ctx, r.EventID); err != nil {
		return engine.Event{}, err
	}
	return e.eventChanger.ChangeEvent(ctx, r)
}

func changedEvent(e engine.Event) Reply { return ok(answer.Event(e)) }

// readChange reads a change of an event's settings: a JSON merge patch (RFC 7396) with if_version beside the settings.
func readChange(c *Call) engine.EventChange {
	body := c.BodyOf(request.MaxList)
	r := engine.EventChange{EventID: c.Path("event_id"), IdempotencyKey: c.IdempotencyKey()}
	r.IfVersion = uint32(body.OptionalInteger("if_version", 1, math.MaxUint32))
	patch := readPatch(body)
	r.Change, r.Fingerprint = patch.apply, string(patch.text())
	return r
}
