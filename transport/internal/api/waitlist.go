package api

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
)

// waitlister is an engine with waiting lists.
type waitlister interface {
	JoinWaitlist(ctx context.Context, r engine.WaitRequest) (engine.WaitlistEntry, error)
	WaitlistEntry(ctx context.Context, entryID string) (engine.WaitlistEntry, error)
	LeaveWaitlist(ctx context.Context, entryID string) error
	Waitlist(ctx context.Context, q engine.WaitlistQuery) (engine.WaitlistPage, error)
}

// reachableWaitlister hides the waiting lists of events, and the entries of holders, that are out of the caller's reach.
type reachableWaitlister struct {
	waitlister
	reach withinReach
}

func (e reachableWaitlister) JoinWaitlist(ctx context.Context, r engine.WaitRequest) (engine.WaitlistEntry, error) {
	if err := e.reach.event(ctx, r.EventID); err != nil {
		return engine.WaitlistEntry{}, err
	}
	if err := e.reach.holder(ctx, r.HolderID); err != nil {
		return engine.WaitlistEntry{}, err
	}
	return e.waitlister.JoinWaitlist(ctx, r)
}

// WaitlistEntry returns ErrUnknownEntry for the entry of another holder than the one that the request acts for.
func (e reachableWaitlister) WaitlistEntry(ctx context.Context, entryID string) (engine.WaitlistEntry, error) {
	w, err := e.waitlister.WaitlistEntry(ctx, entryID)
	if err != nil {
		return engine.WaitlistEntry{}, err
	}
	holder := engine.CallerFrom(ctx).Holder
	if holder != "" && holder != w.HolderID || !e.reach.sees(ctx, w.HolderID, w.EventID, nil) {
		return engine.WaitlistEntry{}, engine.ErrUnknownEntry
	}
	return w, nil
}

func (e reachableWaitlister) LeaveWaitlist(ctx context.Context, entryID string) error {
	if _, err := e.WaitlistEntry(ctx, entryID); err != nil {
		return err
	}
	return e.waitlister.LeaveWaitlist(ctx, entryID)
}

func (e reachableWaitlister) Waitlist(ctx context.Context, q engine.WaitlistQuery) (engine.WaitlistPage, error) {
	if err := e.reach.event(ctx, q.EventID); err != nil {
		return engine.WaitlistPage{}, err
	}
	return e.waitlister.Waitlist(ctx, q)
}

// FollowableEntry returns ErrUnknownEntry if the entry is out of the caller's reach; see FollowableHold.
func FollowableEntry(ctx context.Context, w engine.WaitlistEntry) error {
	if !(withinReach{}).sees(ctx, w.HolderID, w.EventID, nil) {
		return engine.ErrUnknownEntry
	}
	return nil
}

// waitlistRoutes returns the routes for waiting lists and for resale, if the engine has them.
func (a *API) waitlistRoutes() (routes []Route) {
	if own, has := backend.As[waitlister](a.engine.Engine, a.limits.Core); has {
		e := reachableWaitlister{own, a.engine}
		routes = append(routes,
			define("POST", "/v1/events/{event_id}/waitlist", readWait, e.JoinWaitlist, waitReply).needs(access.Buy),
			define("GET", "/v1/events/{event_id}/waitlist", readWaitlistQuery, e.Waitlist, ok).needs(access.Read),
			define("GET", "/v1/waitlist/{entry_id}", readEntryID, e.WaitlistEntry, ok).needs(access.ReadOwn),
			define("DELETE", "/v1/waitlist/{entry_id}", readLeaveEntry, func(ctx context.Context, id string) (none, error) {
				return none{}, e.LeaveWaitlist(ctx, id)
			}, noContent).needs(access.Buy),
		)
	}
	if own, has := backend.As[reseller](a.engine.Engine, a.limits.Core); has {
		routes = append(routes, a.resaleRoutes(reachableReseller{own, a})...)
	}
	return routes
}

func readWait(c *Call) engine.WaitRequest {
	body := c.Body()
	r := engine.WaitRequest{EventID: c.Path("event_id"), HolderID: c.knownHolder()}
	if r.HolderID == "" || body.Has("holder_id") {
		r.HolderID = body.Text("holder_id")
	}
	r.Quantity = int(body.Integer("quantity", 1, engine.MaxParty))
	r.Category = body.OptionalText("category")
	r.Apart = !body.Flag("adjacent", true)
	r.Accessible = int(body.OptionalInteger("accessible", 0, engine.MaxParty))
	r.Companion = int(body.OptionalInteger("companion", 0, engine.MaxParty))
	c.ClaimFor(r.HolderID)
	r.IdempotencyKey = c.IdempotencyKey()
	return r
}

func waitReply(w engine.WaitlistEntry) Reply { return created("/v1/waitlist/"+w.EntryID, w) }

func readWaitlistQuery(c *Call) engine.WaitlistQuery {
	q := c.Query()
	r := engine.WaitlistQuery{
		EventID: c.Path("event_id"), Status: engine.WaitStatus(q.Text("status")), After: q.TextOrEmpty("after"), Limit: int(q.Integer("limit", 1, 1000)),
	}
	c.Consistency()
	return r
}

func readEntryID(c *Call) string {
	c.ActFor(c.Query().Text("holder_id"))
	c.Consistency()
	return c.Path("entry_id")
}

func readLeaveEntry(c *Call) string {
	c.ActFor(c.Query().Text("holder_id"))
	c.IdempotencyKey() // checked, but not used: leaving twice changes nothing
	return c.Path("entry_id")
}

// reseller is an engine whose buyers can give tickets back for resale.
type reseller interface {
	GiveBack(ctx context.Context, r engine.ResaleRequest) (engine.Resale, error)
	TakeBack(ctx context.Context, r engine.ResaleRequest) (engine.Resale, error)
	Resale(ctx context.Context, bookingID string) (engine.Resale, error)
}

// reachableReseller hides bookings that are not the caller's, as ownBooking does.
type reachableReseller struct {
	reseller
	api *API
}

func (e reachableReseller) GiveBack(ctx context.Context, r engine.ResaleRequest) (engine.Resale, error) {
	if _, err := e.api.ownBooking(ctx, r.BookingID); err != nil {
		return engine.Resale{}, err
	}
	return e.reseller.GiveBack(ctx, r)
}

func (e reachableReseller) TakeBack(ctx context.Context, r engine.ResaleRequest) (engine.Resale, error) {
	if _, err := e.api.ownBooking(ctx, r.BookingID); err != nil {
		return engine.Resale{}, err
	}
	return e.reseller.TakeBack(ctx, r)
}

func (e reachableReseller) Resale(ctx context.Context, bookingID string) (engine.Resale, error) {
	if _, err := e.api.ownBooking(ctx, bookingID); err != nil {
		return engine.Resale{}, err
	}
	return e.reseller.Resale(ctx, bookingID)
}

func (a *API) resaleRoutes(e reachableReseller) []Route {
	const path = "/v1/bookings/{booking_id}/resale"
	return []Route{
		define("POST", path, readGiveBack, e.GiveBack, ok).needs(access.Buy),
		define("GET", path, readBookingID, e.Resale, ok).needs(access.ReadOwn),
		define("DELETE", path, readTakeBack, e.TakeBack, ok).needs(access.Buy),
	}
}

func readGiveBack(c *Call) engine.ResaleRequest {
	return engine.ResaleRequest(readCancel(c)) // names the seats in the same way
}

// readTakeBack reads which seat or place to take back. A request without a body names at most one; without any, it is about
// all.
func readTakeBack(c *Call) engine.ResaleRequest {
	q := c.Query()
	r := engine.ResaleRequest{BookingID: c.Path("booking_id")}
	if seat := q.Text("seat_id"); seat != "" {
		r.SeatIDs = []string{seat}
	}
	if area := q.Text("area_id"); area != "" {
		r.Areas = []engine.AreaRequest{{AreaID: area, Quantity: 1}}
	}
	c.ActFor(q.Text("holder_id"))
	r.IdempotencyKey = c.IdempotencyKey()
	return r
}
