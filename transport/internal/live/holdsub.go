package live

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file lets a buyer's page follow one hold, so that it learns when the hold expires, is extended or is paid for. The event's
// hub, the goroutine that serves the event's subscribers, calls refresh after each change of the event. A gateway is a server that
// mirrors only a node's public data, so it forwards these subscriptions to that node.

// holdSub is a subscription to one hold.
type holdSub struct {
	sub
	hub    *hub
	holdID string
	last   HoldBody // what the client was last sent; once the subscription is posted, only the hub's goroutine uses it
}

func (s *holdSub) detach() { s.hub.release(s) }

// subscribeHold starts a subscription to a hold, and responds with the hold's current state. The connection's reader calls
// it, and holds c.following.
func (c *conn) subscribeHold(ctx context.Context, req clientFrame) error {
	if c.server.Tunnels != nil {
		return c.followUpstream(ctx, req) // a gateway has no holds
	}
	hold, err := c.allowedHold(ctx, req)
	if err != nil {
		return err
	}

	// Buyers keep their holds when an event is unpublished, so the event is read without the buyer's identity.
	eventHub, err := c.server.attachAtCurrentVersion(engine.WithCaller(ctx, engine.Caller{}), hold.EventID)
	if err != nil {
		return err
	}
	s := &holdSub{sub: c.newSub(req), hub: eventHub, holdID: req.holdID}
	c.add(req.key(), s)
	c.watchIfTokenless() // ends the subscription if a client without a token loses its access

	// Respond before the hub learns of the subscription, so that later changes follow the response.
	s.noteSent(hold)
	c.send(holdFrame(&s.id, hold))
	eventHub.post(op{verb: join, sub: s})
	return nil
}

// refresh reads the hold, and sends it if it differs from what the client was last sent. The hub's goroutine calls it.
func (s *holdSub) refresh(ctx context.Context, b *backend.Backend) error {
	hold, err := b.HoldByID(ctx, s.holdID)
	if errors.Is(err, engine.ErrUnknownHold) {
		return nil // the hold ended so long ago that the engine forgot it; its client was told of the end
	}
	if err != nil {
		return err
	}
	if s.differs(hold) {
		s.noteSent(hold)
		s.send(holdFrame(nil, hold))
	}
	return nil
}

// noteSent records what the client was sent about its hold.
func (s *holdSub) noteSent(hold engine.Hold) {
	s.last = HoldBody{Status: hold.Status, ExpiresAt: hold.ExpiresAt, Payment: hold.Payment}
}

// differs reports whether the hold differs from what the client was last sent.
func (s *holdSub) differs(hold engine.Hold) bool {
	return s.last.Status != hold.Status || !s.last.ExpiresAt.Equal(hold.ExpiresAt) || paymentDiffers(s.last.Payment, hold.Payment)
}

// paymentDiffers reports whether a checkout differs from what the client was sent. It does not compare the price and
// the provider, which change only with a new checkout.
func paymentDiffers(sent, now *engine.HoldPayment) bool {
	if sent == nil || now == nil {
		return sent != now
	}
	return sent.Status != now.Status || sent.Method != now.Method || sent.Reason != now.Reason ||
		sent.Late != now.Late || sent.BookingID != now.BookingID
}

// allowedHold returns the hold that req names, if the client may follow it and the interceptor agrees. Only then does the read accept a
// waiting room's offer.
func (c *conn) allowedHold(ctx context.Context, req clientFrame) (engine.Hold, error) {
	peeking, peek := serving.WithPeek(ctx)
	hold, err := c.followableHold(peeking, req.holdID)
	offer := peek.End()
	if err == nil {
		err = c.allow(ctx, req, hold.EventID)
	}
	if err != nil || offer == "" {
		return hold, err
	}
	return c.server.backend.HoldByID(ctx, offer)
}

// followableHold returns a hold that the client may follow. A hold outside the caller's scope is reported as unknown.
func (c *conn) followableHold(ctx context.Context, holdID string) (engine.Hold, error) {
	if err := c.mayFollowHolds(ctx); err != nil {
		return engine.Hold{}, err
	}
	hold, err := c.server.backend.HoldByID(ctx, holdID)
	if err == nil && !engine.InScope(scope.Of(ctx), hold.HolderID, hold.EventID, hold.Items) {
		err = engine.ErrUnknownHold
	}
	return hold, err
}

// mayFollowHolds returns an error unless the caller may read their own holds. The token in a link to renew a season ticket is
// accepted without that permission, because the engine shows it only the renewal's hold.
func (c *conn) mayFollowHolds(ctx context.Context) error {
	err := c.server.callers.May(ctx, access.ReadOwn)
	if scope.Of(ctx).IsRenewalLink() {
		return nil
	}
	return err
}
