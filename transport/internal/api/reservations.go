package api

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

func (a *API) reservationRoutes() []Route {
	return []Route{
		define("POST", ClaimPath, readHold, a.Hold, holdCreated).needs(access.Buy),
		define("GET", "/v1/reservations/{hold_id}", readHoldID, a.holdByID, ok).needs(access.ReadOwn),
		define("DELETE", "/v1/reservations/{hold_id}", readRelease, a.release, noContent).needs(access.Buy),
		define("POST", "/v1/reservations/{hold_id}/extend", readExtend, a.extend, ok).needs(access.Buy),
		define("GET", "/v1/reservations/{hold_id}/fence", readFence, a.fence, ok).needs(access.Run),
	}
}

func readHold(c *Call) engine.HoldRequest {
	r, holder, err := readClaim(engine.CallerFrom(c.ctx).Holder, c.r.Header, c.Body())
	c.note(err)
	if err == nil && holder != engine.CallerFrom(c.ctx).Holder {
		c.ActFor(holder)
	}
	return r
}

// Hold makes a hold of everything that was asked for, or of nothing.
func (a *API) Hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error) {
	h, err := a.engine.Hold(ctx, r)
	if err != nil {
		return h, a.Refusal(ctx, r, err, a.MaySearch(r, err))
	}
	asRequested(&r, &h)
	return h, nil
}

// asRequested gives a new hold items if its request has them.
func asRequested(r *engine.HoldRequest, h *engine.Hold) {
	if len(r.Items) > 0 && !r.AnyOf {
		h.Items = inItems(*h)
	}
}

func holdCreated(h engine.Hold) Reply {
	return created(ClaimPath+"/"+h.HoldID, answer.Text(AppendGranted(make([]byte, 0, UsualResponse), &h)))
}

// inItems returns the hold's items, for callers whose request has items. For a hold of a single event the engine
// returns no items, so inItems makes one.
func inItems(h engine.Hold) []engine.HoldItem {
	if len(h.Items) > 0 {
		return h.Items
	}
	return []engine.HoldItem{{
		EventID: h.EventID, SeatIDs: h.SeatIDs, Areas: h.Areas, FencingToken: h.FencingToken, Version: h.Version, Substituted: h.Substituted,
	}}
}

// A search for alternatives looks at every seat, which takes about a millisecond for a stadium. When many callers are
// refused at once, only some get alternatives, because most of these would be taken a moment later.
const (
	alternativesGiven     = 3 // groups of seats in one answer
	alternativesPerSecond = 50
	alternativesAtOnce    = 10
)

// MaySearch reports whether a claim that was refused with err is answered with other seats. A search waits for the
// engine. Each call that returns true counts as a search.
func (a *API) MaySearch(r engine.HoldRequest, err error) bool {
	var taken *engine.SeatsUnavailableError
	return len(r.SeatIDs) > 0 && errors.As(err, &taken) && len(taken.Conflicts) > 0 && a.alternatives.Allow()
}

// Refusal returns the error that answers a refused claim. To the error about taken seats it adds the groups of seats that
// could be held instead. The list is empty if there are none, or if search is false. Any other error is returned
// unchanged.
func (a *API) Refusal(ctx context.Context, r engine.HoldRequest, err error, search bool) error {
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) {
		return err
	}
	groups := [][]string{} // never null in JSON
	if !search {
		if document, ok := AppendTaken(nil, err); ok {
			return &problem.Problem{Kind: problem.SeatsTaken, Detail: problem.Trimmed(err), Cause: err, Document: document}
		}
	} else {
		found, ferr := a.engine.Alternatives(ctx, r.EventID, r.SeatIDs, alternativesGiven)
		if ferr == nil && found != nil {
			groups = found
		}
	}
	p := problem.Of(err)
	p.Extra["alternatives"] = groups
	return p
}

func readHoldID(c *Call) string {
	c.Consistency()
	return c.Path("hold_id")
}

// pricedHold is a hold with the parts of its amount.
type pricedHold struct {
	engine.Hold
	Price *engine.Price `json:"price,omitempty"`
}

func (a *API) holdByID(ctx context.Context, holdID string) (pricedHold, error) {
	h, err := a.engine.HoldByID(ctx, holdID)
	return pricedHold{answer.Hold(h), h.Price()}, err
}

func readExtend(c *Call) engine.ExtendRequest {
	body := c.Body()
	r := engine.ExtendRequest{HoldID: c.Path("hold_id"), IdempotencyKey: c.IdempotencyKey()}
	r.FencingToken, r.FencingTokens = body.FencingTokens(true)
	r.TTL = time.Duration(body.Integer("ttl_seconds", 1, maxTTLSeconds)) * time.Second
	return r
}

// extend makes the hold expire ttl_seconds from now.
func (a *API) extend(ctx context.Context, r engine.ExtendRequest) (pricedHold, error) {
	h, err := a.engine.Extend(ctx, r)
	if r.FencingTokens != nil {
		h.Items = inItems(h)
	}
	return pricedHold{answer.Hold(h), h.Price()}, err
}

func readRelease(c *Call) engine.ReleaseRequest {
	r := engine.ReleaseRequest{HoldID: c.Path("hold_id"), IdempotencyKey: c.IdempotencyKey()}
	r.FencingToken, r.FencingTokens = c.Query().FencingTokens()
	return r
}

// release gives the hold's seats back. Repeating it changes nothing.
func (a *API) release(ctx context.Context, r engine.ReleaseRequest) (none, error) {
	return none{}, a.engine.Release(ctx, r)
}

type fenceRequest struct {
	holdID string
	token  uint64
}

func readFence(c *Call) fenceRequest {
	token := c.Query().Integer("token", 1, request.MaxExact)
	if token == 0 {
		c.Query().Refuse("token", "is missing")
	}
	return fenceRequest{c.Path("hold_id"), token}
}

// fenced tells another system that the fencing token it was shown is the newest one.
type fenced struct {
	Valid        bool              `json:"valid"` // always true: otherwise the answer is a problem
	HoldID       string            `json:"hold_id"`
	EventID      string            `json:"event_id"`
	Status       engine.HoldStatus `json:"status"`
	FencingToken uint64            `json:"fencing_token"`
	ExpiresAt    time.Time         `json:"expires_at,omitzero"` // absent for a booked hold
	ServerTime   time.Time         `json:"server_time"`
}

// fence is for systems that are about to act for a holder (print, ship, open a gate). It confirms that the seats still
// belong to the hold with this token. It checks the log, not this replica's memory. The answer is true only for the
// moment and is never cached.
func (a *API) fence(ctx context.Context, r fenceRequest) (fenced, error) {
	h, err := a.engine.Fence(ctx, r.holdID, r.token)
	if err != nil {
		return fenced{}, err
	}
	return fenced{true, h.HoldID, h.EventID, h.Status, r.token, h.ExpiresAt.UTC(), h.ServerTime.UTC()}, nil
}
