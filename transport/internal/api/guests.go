package api

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

const GuestRotationPath = "/v1/guests/secret/rotate"

func (a *API) guestRoutes() []Route {
	office := a.Backend.Office
	return []Route{
		dispatch.Define("POST", "/v1/guests", access.See, scope.None, readGuest, a.guestToken, tokenIssued),
		dispatch.Define("POST", "/v1/guests/codes", access.See, scope.None, readGuestCode, a.sendGuestCode, accepted),
		dispatch.Define("POST", "/v1/guests/links", access.See, scope.None, readMailedLink, office.OpenLink, tokenIssued),
		dispatch.Define("POST", GuestRotationPath, access.Govern, scope.None, readGuestRotation, office.RotateGuestSecret, dispatch.OK).Replaces(),
		dispatch.Define("GET", "/v1/events/{event_id}/sale-check", access.ReadDoor, scope.Event, a.readSaleQuery, office.CheckSale, dispatch.OK),
	}
}

// tokenIssued forbids caching, whatever an application's middleware has set.
func tokenIssued[T any](v T) Response {
	return Response{Status: http.StatusCreated, Header: http.Header{"Cache-Control": {"no-store"}}, Value: v}
}

func readGuest(c *Request) guest.Request {
	body := c.Body()
	return guest.Request{
		EventID: body.Text("event_id"), RefreshToken: body.TextOrEmpty("refresh_token"),
		Email: body.TextOrEmpty("email"), Challenge: body.TextOrEmpty("challenge"), Code: body.TextOrEmpty("code"),
	}
}

// guestToken limits the attempts at a mailed code, which is short enough to be guessed.
func (a *API) guestToken(ctx context.Context, r guest.Request) (guest.Token, error) {
	if r.RefreshToken == "" { // a guest who returns may only want to see an order
		if err := needAddress(ctx); err != nil {
			return guest.Token{}, err
		}
	}
	if !r.Confirms() {
		return a.Backend.Office.GuestToken(ctx, r)
	}
	refund, err := a.Limiter.Code(engine.CallerFrom(ctx), r.Challenge)
	if err != nil {
		return guest.Token{}, err
	}
	t, err := a.Backend.Office.GuestToken(ctx, r)

	// Even an unrelated error keeps the guess counted, because it can reveal that the code was wrong. For example, only a wrong
	// code makes the node catch up with the leader, which can fail for lack of a quorum.
	_, malformed := errors.AsType[*engine.InvalidError](err)
	if err == nil || malformed {
		refund()
	}
	return t, err
}

// needAddress refuses an anonymous visitor or a guest whose address a proxy hides.
func needAddress(ctx context.Context) error {
	caller := engine.CallerFrom(ctx)
	isStranger := caller.Identity != nil && caller.Identity.Role == access.Nobody || caller.Identity.IsGuest()
	if isStranger && !caller.Address.IsValid() {
		return dispatch.ErrHiddenAddress
	}
	return nil
}

func readGuestCode(c *Request) guest.CodeRequest {
	body := c.Body()
	r := guest.CodeRequest{EventID: body.Text("event_id"), Email: body.Text("email"), Language: body.TextOrEmpty("language")}
	if r.Language == "" {
		r.Language = browserLanguage(c)
	}
	return r
}

func (a *API) sendGuestCode(ctx context.Context, r guest.CodeRequest) (guest.Challenge, error) {
	if err := needAddress(ctx); err != nil {
		return guest.Challenge{}, err
	}
	r.Permit = func() error {
		// The challenge is bound to the mailbox, so each address needs a new one.
		if err := a.People.Check(ctx, a.anyBotCheck(ctx), mail.Mailbox(r.Email), r.EventID); err != nil {
			return err
		}
		return a.Limiter.MailCode(engine.CallerFrom(ctx), r.Email)
	}
	return a.Backend.Office.SendGuestCode(ctx, r)
}

func readMailedLink(c *Request) string { return c.Body().Text("link") }

// defaultGuestOverlap is long, because buyers open a mailed link months after they have bought.
const defaultGuestOverlap = 365 * 24 * time.Hour

func readGuestRotation(c *Request) guest.Rotation {
	body := c.Body()
	r := guest.Rotation{Overlap: defaultGuestOverlap, IdempotencyKey: c.IdempotencyKey()}
	if body.Has("overlap_seconds") {
		r.Overlap = time.Duration(body.Integer("overlap_seconds", 0, int64(guest.MaxOverlap/time.Second))) * time.Second
	}
	return r
}

func (a *API) readSaleQuery(c *Request) guest.SaleQuery {
	c.Consistency()
	return guest.SaleQuery{EventID: c.Path("event_id"), Trusting: a.TrustsCallers || a.OwnAuth, HiddenAddresses: a.cameThroughUntrustedProxy(c)}
}

// cameThroughUntrustedProxy guesses, from a request of staff, whether a proxy hides buyers' addresses. A private address while no
// proxy is trusted suggests a proxy that adds no forwarding header.
func (a *API) cameThroughUntrustedProxy(c *Request) bool {
	from := c.Caller.Address
	if !from.IsValid() {
		return true
	}
	return from.IsPrivate() && !a.TrustsProxies
}

func guestLanguage(c *Request, named string) string {
	if named == "" && c.Caller.Identity.IsGuest() {
		return browserLanguage(c)
	}
	return named
}

var firstLanguage = regexp.MustCompile(`^([A-Za-z]{2,3}(?:-[A-Za-z0-9]{1,8}){0,3}) *(?:[,;]|$)`)

// browserLanguage takes the first tag in Accept-Language, which browsers sort by preference.
func browserLanguage(c *Request) string {
	if m := firstLanguage.FindStringSubmatch(request.First(c.Header.Values("Accept-Language"))); m != nil {
		return m[1]
	}
	return ""
}
