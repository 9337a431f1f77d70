package api

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/codelist"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) invitationRoutes() []Route {
	const path = "/v1/events/{event_id}/room/invitations"
	return []Route{
		dispatch.Define("POST", path, access.Run, scope.Event, readInvitations, a.invite, dispatch.OK).Long(),
		dispatch.Define("GET", path, access.Run, scope.Event, readInvitationQuery, a.listInvitations, dispatch.AsIs).Long().Costly(),
		dispatch.Define("DELETE", path+"/{code}", access.Run, scope.Event, readInvitation, a.withdrawInvitation, dispatch.NoContent),
	}
}

type invitationOf struct{ event, code string }

func readInvitation(c *Request) invitationOf {
	c.IdempotencyKey() // only the request's attempt uses it
	return invitationOf{c.Path("event_id"), c.Path("code")}
}

func (a *API) withdrawInvitation(ctx context.Context, r invitationOf) (dispatch.None, error) {
	return dispatch.None{}, a.Engine.Rooms().WithdrawInvitation(ctx, r.event, r.code)
}

type newInvitations struct {
	codeListUpload[engine.Invitation]
	request engine.InviteRequest
}

// readInvitations applies ?seats= to invitations without a limit of their own.
func readInvitations(c *Request) newInvitations {
	seats := int(c.Query().Integer("seats", 1, engine.MaxInvitationSeats))
	allowGuessable := c.Query().Flag("allow_guessable")
	r := readCodeList(c, codelist.Invitations)
	for i := range r.Items {
		r.Items[i].Seats = cmp.Or(r.Items[i].Seats, seats)
	}
	return newInvitations{r, engine.InviteRequest{EventID: r.EventID, List: r.Items, IdempotencyKey: r.Key, AllowGuessable: allowGuessable}}
}

type invited struct {
	engine.Invited
	codelist.Reading
	Warnings []chart.Problem `json:"warnings,omitempty"`
}

func (a *API) invite(ctx context.Context, r newInvitations) (invited, error) {
	got, err := a.Engine.Rooms().Invite(ctx, r.request)
	return invited{got, r.Reading, r.Warnings}, r.Explain(err) // Explain adds the location in the file
}

func readInvitationQuery(c *Request) (r listRequest[engine.InvitationQuery]) {
	r.query.EventID = c.Path("event_id")
	r.media = c.Format(response.TypeJSON, response.TypeCSV)
	r.query.After, r.query.Limit = readPaging(c, r.media)
	return r
}

func (a *API) listInvitations(ctx context.Context, r listRequest[engine.InvitationQuery]) (Response, error) {
	if r.media == response.TypeJSON {
		page, err := a.Engine.Rooms().Invitations(ctx, r.query)
		return dispatch.OK(page), err
	}
	return downloadCodes(a, "invitations", r.query.EventID, codelist.NewInvitationWriter, func(after string) ([]engine.Invitation, string, error) {
		r.query.After = after
		r.query.Limit = 1000
		page, err := a.Engine.Rooms().Invitations(ctx, r.query)
		return page.Items, page.Next, err
	}), nil
}
