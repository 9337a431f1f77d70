package api

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

const (
	JoinPath     = "/v1/events/{event_id}/queue"
	PositionPath = "/v1/queue/{ticket}"
)

const QueuePermission = access.Buy

func (a *API) queueRoutes() []Route {
	return []Route{
		dispatch.Define("POST", JoinPath, QueuePermission, joinInScope, readJoin, a.join, joinReply).Expires(),
		dispatch.Define("POST", JoinPath+"/takeover", access.Buy, takeoverInScope, readTakeover, a.takeOver, dispatch.Items),
		dispatch.Define("GET", PositionPath, QueuePermission, scope.None, readTicket, a.position, positionReply), // shownPosition checks the scope
		dispatch.Define("DELETE", PositionPath, access.Buy, scope.QueueTicket, readLeave, dispatch.WithoutResult(a.Engine.LeaveQueue), dispatch.NoContent),
		dispatch.Define("PUT", PositionPath+"/request", access.Buy, scope.QueueTicket, readNewRequest, a.setRequest, positionReply),
		dispatch.Define("DELETE", PositionPath+"/request", access.Buy, scope.QueueTicket, readWithdrawal, a.setRequest, positionReply),
		dispatch.Define("POST", "/v1/admissions", access.Run, admissionInScope, readAdmission, a.Engine.Rooms().VerifyAdmission, admissionReply).Unaudited(),
	}
}

type ticketPosition struct {
	engine.Place
	returnURL string // where to send the buyer once admitted; "" if the request names none
}

func (p *ticketPosition) appendJSON(to []byte) []byte {
	to = response.AppendPosition(to, &p.Place)
	if p.returnURL != "" && p.State == engine.QueueAdmitted {
		// Reopen the JSON object to add a field.
		to = append(response.AppendString(to[:len(to)-1], `,"redirect_url":`, withToken(p.returnURL, p.Place)), '}')
	}
	return to
}

type joinRequest struct {
	engine.JoinRequest
	returnURL string
	guessed   func(error) // takes the join's error; nil unless the join tries a channel key
}

// readJoin needs no idempotency key: a holder who joins again keeps the same position.
func readJoin(c *Request) joinRequest {
	body := c.Body()
	join := joinRequest{EventID: c.Path("event_id"), HolderID: c.Claimant()}
	join.Tier = scope.Tier(c.Caller.Identity, body.OptionalText("tier"))
	join.Invitation = body.TextOrEmpty("invitation")
	if body.Has("nights") {
		join.Nights = body.Texts("nights")
	}
	join.returnURL = body.OptionalText("return_url")
	if body.Has("visitor_address") {
		join.VisitorAddress = readVisitorAddress(c)
	}
	if body.Has("request") {
		join.Request = request.SeatRequest(body.Object("request"))
	}
	join.Email = body.TextOrEmpty("email")
	join.Language = body.TextOrEmpty("language")

	// The language matters only if the buyer can be mailed.
	identity := c.Caller.Identity
	tokenHasEmail := identity != nil && identity.Email != ""
	if join.Email != "" || tokenHasEmail {
		join.Language = guestLanguage(c, join.Language)
	}

	switch {
	case body.Has("channel_key"):
		join.ChannelKey = body.Text("channel_key")
		if body.Has("channel") {
			body.Refuse("channel", "cannot be given together with channel_key")
		}
	case body.Has("channel"):
		join.Channel = body.TextOrEmpty("channel")
	case identity != nil:
		join.Channels = identity.Channels
	}
	return join
}

func joinInScope(c *Request, r joinRequest) error {
	identity := c.Caller.Identity
	if r.VisitorAddress.IsValid() && identity != nil && !identity.May(access.Run) {
		return errVisitorAddress
	}
	return cmp.Or(scope.CheckEvents(identity, r.EventID), scope.CheckEvents(identity, r.Nights...), scope.CheckHolder(identity, r.HolderID),
		scope.CheckTier(identity, r.Tier), scope.CheckChannel(identity, r.Channel))
}

func (a *API) join(ctx context.Context, r joinRequest) (ticketPosition, error) {
	if err := a.checkJoin(ctx, &r); err != nil {
		return ticketPosition{}, err
	}
	p, err := a.Engine.Join(ctx, r.JoinRequest)
	if r.guessed != nil {
		r.guessed(err)
	}
	return ticketPosition{p, r.returnURL}, err
}

func (a *API) checkJoin(ctx context.Context, r *joinRequest) (err error) {
	if err := a.checkReturn(ctx, r.EventID, r.returnURL); err != nil {
		return err
	}

	if r.VisitorAddress.IsValid() {
		ctx = asVisitor(ctx, r.HolderID, r.VisitorAddress)
	}

	// A join that requests seats or tries a channel key must not evade the bot check of holds.
	action := botcheck.Join
	if r.Request != nil || r.ChannelKey != "" {
		action = a.anyBotCheck(ctx)
	}
	if err := a.checkJoiner(ctx, action, r.HolderID, r.EventID); err != nil {
		return err
	}
	if r.ChannelKey != "" {
		r.guessed, err = a.guess(engine.CallerFrom(ctx), &engine.HoldRequest{ChannelKey: r.ChannelKey})
	}
	return err
}

// checkJoiner applies the bot check and the rate limit of joins, which also limits the guessing of invitations.
func (a *API) checkJoiner(ctx context.Context, action botcheck.Action, holderID, eventID string) error {
	if err := a.People.Check(ctx, action, holderID, eventID); err != nil {
		return err
	}
	return a.Limiter.Join(engine.CallerFrom(ctx))
}

func joinReply(p ticketPosition) Response {
	r := dispatch.Rendered(http.StatusCreated, "/v1/queue/"+p.Ticket, p.appendJSON)
	if !p.New {
		r.Status = http.StatusOK
	}
	return r
}

func readTakeover(c *Request) engine.TakeoverRequest {
	c.IdempotencyKey() // checked, but not used: a retry finds nothing more to take over
	return engine.TakeoverRequest{EventID: c.Path("event_id"), HolderID: c.Claimant(), RefreshToken: c.Body().Text("refresh_token")}
}

func takeoverInScope(c *Request, r engine.TakeoverRequest) error {
	return cmp.Or(scope.CheckEvents(c.Caller.Identity, r.EventID), scope.CheckHolder(c.Caller.Identity, r.HolderID))
}

// takeOver gives a holder an anonymous guest's places. It needs no bot check, because the guest has passed one.
func (a *API) takeOver(ctx context.Context, r engine.TakeoverRequest) ([]engine.Place, error) {
	if err := a.Limiter.Join(engine.CallerFrom(ctx)); err != nil {
		return nil, err
	}
	return a.Engine.Rooms().TakeOver(ctx, r)
}

type ticketRequest struct {
	ticket, returnURL string
}

func readTicket(c *Request) ticketRequest {
	c.Consistency()
	c.ActFor("")
	return ticketRequest{c.Path("ticket"), c.Query().Text("return_url")}
}

func (a *API) position(ctx context.Context, r ticketRequest) (ticketPosition, error) {
	p, err := a.Engine.QueuePlace(ctx, r.ticket)
	if err != nil {
		return ticketPosition{}, err
	}
	return a.shownPosition(ctx, p, r.returnURL)
}

// shownPosition returns what the caller may see of a place.
func (a *API) shownPosition(ctx context.Context, p engine.Place, returnURL string) (ticketPosition, error) {
	if !scope.Of(ctx).Reaches(p.EventID) {
		return ticketPosition{}, engine.ErrUnknownTicket
	}
	foreign, err := scope.IsForeignTicket(ctx, a.Backend, p.Ticket, engine.CallerFrom(ctx).Holder)
	if foreign {
		err = scope.MayWatch(ctx, a.Backend, &p)
		p = scope.Watched(p)
	}
	if err != nil {
		return ticketPosition{}, err
	}
	return ticketPosition{p, returnURL}, a.checkReturn(ctx, p.EventID, returnURL)
}

func positionReply(p ticketPosition) Response {
	return dispatch.Rendered(http.StatusOK, "", p.appendJSON)
}

func readLeave(c *Request) string {
	c.IdempotencyKey() // checked, but not used: leaving twice changes nothing
	c.ActFor("")
	return c.Path("ticket")
}

func readNewRequest(c *Request) engine.RequestChange {
	c.ActFor("")
	return engine.RequestChange{Ticket: c.Path("ticket"), Request: request.SeatRequest(c.Body())}
}

func readWithdrawal(c *Request) engine.RequestChange {
	return engine.RequestChange{Ticket: readLeave(c)}
}

// setRequest is rate-limited like a join, because everybody in line can make this write. A request leads to a hold, so it needs
// the bot check of holds.
func (a *API) setRequest(ctx context.Context, r engine.RequestChange) (ticketPosition, error) {
	caller := engine.CallerFrom(ctx)
	if r.Request != nil && a.People.Asks(caller, botcheck.Hold) {
		p, err := a.Engine.QueuePlace(ctx, r.Ticket)
		if err == nil {
			err = a.People.Check(ctx, botcheck.Hold, cmp.Or(caller.Holder, r.Ticket), p.EventID)
		}
		if err != nil {
			return ticketPosition{}, err
		}
	}
	if err := a.Limiter.Join(caller); err != nil {
		return ticketPosition{}, err
	}
	p, err := a.Engine.SetRequest(ctx, r)
	return ticketPosition{Place: p}, err
}

// readAdmission needs no idempotency key: a session begins only once.
func readAdmission(c *Request) engine.VerifyRequest {
	body := c.Body()
	return engine.VerifyRequest{
		EventID:  body.Text("event_id"),
		HolderID: body.OptionalText("holder_id"),
		Token:    body.Text("admission_token"),
		Start:    body.Flag("start", false),
		Session:  body.OptionalText("session"),
		Idle:     time.Duration(body.OptionalInteger("idle_seconds", 1, 86_400)) * time.Second,
	}
}

func admissionInScope(c *Request, r engine.VerifyRequest) error {
	return scope.CheckEvents(c.Caller.Identity, r.EventID)
}

type verified struct {
	Valid bool `json:"valid"`
	engine.VerifiedAdmission
}

func admissionReply(v engine.VerifiedAdmission) Response {
	v.ExpiresAt = v.ExpiresAt.UTC()
	v.ServerTime = v.ServerTime.UTC()
	v.SessionEndsAt = v.SessionEndsAt.UTC()
	return dispatch.OK(verified{true, v})
}
