package api

import (
	"bufio"
	"context"
	"mime"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/accept"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/invitations"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// invitationRoutes returns the routes for the invitations of a waiting room, if the engine has them.
func (a *API) invitationRoutes() []Route {
	own, ok := backend.As[inviter](a.engine.Engine, a.limits.Core)
	if !ok {
		return nil
	}
	e := reachableInviter{own, a.engine}
	const path = "/v1/events/{event_id}/room/invitations"
	return []Route{
		long(handle("POST", path, func(w http.ResponseWriter, r *http.Request) error { return a.invite(e, w, r) })).needs(access.Run),
		long(handle("GET", path, func(w http.ResponseWriter, r *http.Request) error { return a.listInvitations(e, w, r) })).needs(access.Run),
		define("DELETE", path+"/{code}", readInvitation, func(ctx context.Context, v invitationOf) (none, error) {
			return none{}, e.WithdrawInvitation(ctx, v.event, v.code)
		}, noContent).needs(access.Run),
	}
}

// invitationOf names an invitation of an event's waiting room.
type invitationOf struct{ event, code string }

func readInvitation(c *Call) invitationOf {
	c.IdempotencyKey() // checked, but not used: a code that is withdrawn is unknown
	return invitationOf{c.Path("event_id"), c.Path("code")}
}

// listTimeout is how long a list of invitations may take to arrive.
const listTimeout = 2 * time.Minute

// invite adds invitations, from a list or with codes that Usher makes.
func (a *API) invite(e reachableInviter, w http.ResponseWriter, r *http.Request) error {
	q := request.ReadQuery(r)
	seats := int(q.Integer("seats", 1, engine.MaxInvitationSeats))
	if err := q.Done(); err != nil {
		return err
	}
	key, err := request.IdempotencyKey(r.Header)
	if err != nil {
		return err
	}
	if _, err := request.ContentType(r, invitations.Types...); err != nil {
		return err
	}
	select {
	case a.uploads <- struct{}{}:
		defer func() { <-a.uploads }()
	default:
		return &problem.Problem{Kind: problem.Overloaded, Detail: "too many lists are being read; try again later"}
	}
	data, err := request.ReadBody(w, r, invitations.MaxBody, listTimeout)
	if err != nil {
		return err
	}
	_, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type")) // without a charset the text tells its encoding
	list, err := invitations.Read(data, params["charset"])
	if err != nil {
		return err
	}
	for i := range list.Invitations {
		if v := &list.Invitations[i]; v.Seats == 0 {
			v.Seats = seats
		}
	}
	ended, err := a.Audit(r, "")
	if err != nil {
		return err
	}
	got, err := e.Invite(r.Context(), engine.InviteRequest{EventID: r.PathValue("event_id"), List: list.Invitations, IdempotencyKey: key})
	if err != nil {
		err = list.Explain(err)
		ended(problem.Of(err).Status)
		return err
	}
	ended(http.StatusOK)
	return answer.JSON(w, http.StatusOK, got)
}

// listInvitations answers with a page of invitations as JSON, or with all of them as CSV.
func (a *API) listInvitations(e reachableInviter, w http.ResponseWriter, r *http.Request) error {
	q := request.ReadQuery(r)
	query := engine.InvitationQuery{EventID: r.PathValue("event_id"), After: q.TextOrEmpty("after"), Limit: int(q.Integer("limit", 1, 1000))}
	format := q.Text("format")
	ctx, err := request.ReadLevel(r.Context(), q) // and refuses what is wrong in the query
	if err != nil {
		return err
	}
	media := listFormats[format]
	if format == "" {
		w.Header().Add("Vary", "Accept")
		media, _ = accept.Type(r.Header.Values("Accept"), answer.TypeJSON, answer.TypeCSV)
	}
	switch {
	case media == answer.TypeCSV && query != (engine.InvitationQuery{EventID: query.EventID}):
		return problem.BadField("limit", "cannot be used with "+answer.TypeCSV+", and neither can after")
	case media == answer.TypeCSV:
		return a.exportInvitations(e, w, r.WithContext(ctx), query)
	case media != answer.TypeJSON && format != "":
		return problem.BadField("format", "must be one of json, csv")
	case media != answer.TypeJSON:
		return &problem.Problem{Kind: problem.NotAcceptable, Detail: "the available formats are " + answer.TypeJSON + " and " + answer.TypeCSV}
	}
	page, err := e.Invitations(ctx, query)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, page)
}

// exportInvitations streams all invitations. If it fails after the first byte, it drops the connection, so that the client
// sees that the list is incomplete.
func (a *API) exportInvitations(e reachableInviter, w http.ResponseWriter, r *http.Request, query engine.InvitationQuery) error {
	query.Limit = 1000
	page, err := e.Invitations(r.Context(), query)
	if err != nil {
		return err
	}
	body := answer.NewStream(w, answer.TypeCSV+"; charset=utf-8; header=present")
	body.Header = func(h http.Header) {
		h.Set("Content-Disposition", `attachment; filename="invitations-`+strings.ReplaceAll(query.EventID, ":", "-")+`.csv"`)
	}
	buffer := bufio.NewWriterSize(body, exportBuffer)
	out, err := invitations.NewWriter(buffer)
	for err == nil {
		if err = out.Write(page.Items); err != nil || page.Next == "" {
			break
		}
		query.After = page.Next
		page, err = e.Invitations(r.Context(), query)
	}
	if err == nil {
		err = buffer.Flush()
	}
	if err != nil && body.Bytes > 0 {
		body.BreakOff(a.log, r, "usher: a list of invitations was not completed", err)
	}
	return err
}
