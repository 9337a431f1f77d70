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

type holdSub struct {
	sub
	hub    *hub
	holdID string
	last   HoldBody // what the client was last sent; once the subscription is posted, only the hub's goroutine uses it
}

func (s *holdSub) detach() { s.hub.release(s) }

// subscribeHold requires c.following.
func (c *conn) subscribeHold(ctx context.Context, req clientFrame) error {
	if c.server.Tunnels != nil {
		return c.followUpstream(ctx, req)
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
	c.watchIfTokenless()

	// Respond before the hub learns of the subscription, so that later changes follow the response.
	s.noteSent(hold)
	c.send(holdFrame(&s.id, hold))
	eventHub.post(op{verb: join, sub: s})
	return nil
}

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

func (s *holdSub) noteSent(hold engine.Hold) {
	s.last = HoldBody{Status: hold.Status, ExpiresAt: hold.ExpiresAt, Payment: hold.Payment}
}

func (s *holdSub) differs(hold engine.Hold) bool {
	return s.last.Status != hold.Status || !s.last.ExpiresAt.Equal(hold.ExpiresAt) || paymentDiffers(s.last.Payment, hold.Payment)
}

// paymentDiffers ignores the price and the provider, which change only with a new checkout.
func paymentDiffers(sent, now *engine.HoldPayment) bool {
	if sent == nil || now == nil {
		return sent != now
	}
	return sent.Status != now.Status || sent.Method != now.Method || sent.Reason != now.Reason ||
		sent.Late != now.Late || sent.BookingID != now.BookingID
}

// allowedHold returns the hold that req names. The read accepts a waiting room's offer only after the interceptor has agreed.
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

// mayFollowHolds checks the caller's permission. A renewal link needs none, because the engine shows it only the renewal's hold.
func (c *conn) mayFollowHolds(ctx context.Context) error {
	err := c.server.callers.May(ctx, access.ReadOwn)
	if scope.Of(ctx).IsRenewalLink() {
		return nil
	}
	return err
}
