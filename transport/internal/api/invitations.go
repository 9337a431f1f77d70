package api

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/boxoffice/codelist"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// invitationRoutes returns the routes for the invitations to a waiting room.
func (a *API) invitationRoutes() []Route {
	e := a.Engine
	v := invites{
		API:    a,
		add:    backend.Method(e, "Invite", e.Core.Invite),
		page:   backend.Method(e, "Invitations", e.Core.Invitations),
		remove: backend.Method(e, "WithdrawInvitation", e.Core.WithdrawInvitation),
	}
	const path = "/v1/events/{event_id}/room/invitations"
	return []Route{
		dispatch.Define("POST", path, access.Run, scope.Event, readInvitations, v.invite, dispatch.OK).Long().If(v.add != nil),
		dispatch.Define("GET", path, access.Run, scope.Event, readInvitationQuery, v.list, dispatch.AsIs).Long().Costly().If(v.page != nil),
		dispatch.Define("DELETE", path+"/{code}", access.Run, scope.Event, readInvitation, v.withdraw, dispatch.NoContent).If(v.remove != nil),
	}
}

// invites has the engine's methods for invitations.
type invites struct {
	*API
	add    func(context.Context, engine.InviteRequest) (engine.Invited, error)
	page   func(context.Context, engine.InvitationQuery) (engine.InvitationPage, error)
	remove func(ctx context.Context, eventID, code string) error
}

// invitationOf names an invitation to an event's waiting room.
type invitationOf struct{ event, code string }

func readInvitation(c *Request) invitationOf {
	c.IdempotencyKey() // checked, but not used: a code that is withdrawn is unknown
	return invitationOf{c.Path("event_id"), c.Path("code")}
}

func (v invites) withdraw(ctx context.Context, r invitationOf) (dispatch.None, error) {
	return dispatch.None{}, v.remove(ctx, r.event, r.code)
}

func readInvitations(c *Request) codeListUpload[engine.Invitation] {
	seats := int(c.Query().Integer("seats", 1, engine.MaxInvitationSeats))
	r := readCodeList(c, codelist.Invitations)
	for i := range r.Items {
		r.Items[i].Seats = cmp.Or(r.Items[i].Seats, seats)
	}
	return r
}

// invited is the response to a list of invitations.
type invited struct {
	engine.Invited
	codelist.Reading
	Warnings []chart.Problem `json:"warnings,omitempty"`
}

// invite adds invitations, with the list's codes or with generated ones.
func (v invites) invite(ctx context.Context, r codeListUpload[engine.Invitation]) (invited, error) {
	got, err := v.add(ctx, engine.InviteRequest{EventID: r.EventID, List: r.Items, IdempotencyKey: r.Key})
	return invited{got, r.Reading, r.Warnings}, r.Explain(err)
}

func readInvitationQuery(c *Request) (r listRequest[engine.InvitationQuery]) {
	r.query.EventID, r.media = c.Path("event_id"), c.Format(response.TypeJSON, response.TypeCSV)
	r.query.After, r.query.Limit = readPaging(c, r.media)
	return r
}

// list responds with a page of invitations as JSON, or with all of them as CSV.
func (v invites) list(ctx context.Context, r listRequest[engine.InvitationQuery]) (Response, error) {
	if r.media == response.TypeJSON {
		page, err := v.page(ctx, r.query)
		return dispatch.OK(page), err
	}
	return downloadCodes(v.API, "invitations", r.query.EventID, codelist.NewInvitationWriter, func(after string) ([]engine.Invitation, string, error) {
		r.query.After, r.query.Limit = after, 1000
		page, err := v.page(ctx, r.query)
		return page.Items, page.Next, err
	}), nil
}
