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

// This file defines the routes for guests, who are buyers without an account. The cluster signs a guest's token itself. A guest can
// confirm their mail address with a code that is mailed to them, or get a token by opening a mailed link.

// GuestRotationPath is the pattern at which the guests' secret is replaced.
const GuestRotationPath = "/v1/guests/secret/rotate"

func (a *API) guestRoutes() []Route {
	office := a.Backend.Office
	return []Route{
		dispatch.Define("POST", "/v1/guests", access.See, scope.None, readGuest, a.guestToken, tokenIssued),
		dispatch.Define("POST", "/v1/guests/codes", access.See, scope.None, readGuestCode, a.sendGuestCode, accepted),
		dispatch.Define("POST", "/v1/guests/links", access.See, scope.None, readMailedLink, office.OpenLink, tokenIssued),
		dispatch.Define("POST", GuestRotationPath, access.Govern, scope.None, readGuestRotation, office.RotateGuestSecret, dispatch.OK),
		dispatch.Define("GET", "/v1/events/{event_id}/sale-check", access.ReadDoor, scope.Event, a.readSaleQuery, office.CheckSale, dispatch.OK),
	}
}

// tokenIssued responds with a credential. It forbids caching, whatever an application's middleware has set.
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

// guestToken issues a guest's token. A mailed code is short enough to be guessed, so a request that presents one (r.Confirms) counts
// against the caller's limit on guesses, unless it succeeds or is malformed.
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

	// Limiter.Code has counted the guess in advance. Every error except a malformed request keeps it counted, because even an unrelated
	// error can reveal that the code was wrong. For example, the node catches up with the leader only after a wrong code, so an error
	// about a missing quorum shows that the code was wrong.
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

// sendGuestCode mails a confirmation code. The engine calls Permit, which applies the bot check and the limit on mails.
func (a *API) sendGuestCode(ctx context.Context, r guest.CodeRequest) (guest.Challenge, error) {
	if err := needAddress(ctx); err != nil {
		return guest.Challenge{}, err
	}
	r.Permit = func() error {
		// a.People is the bot protection. Its challenge is bound to the recipient's mailbox, so the caller must solve a new challenge for
		// each address.
		if err := a.People.Check(ctx, a.anyBotCheck(ctx), mail.Mailbox(r.Email), r.EventID); err != nil {
			return err
		}
		return a.Limiter.MailCode(engine.CallerFrom(ctx), r.Email)
	}
	return a.Backend.Office.SendGuestCode(ctx, r)
}

func readMailedLink(c *Request) string { return c.Body().Text("link") }

// defaultGuestOverlap is how long the old secret stays valid after a rotation. It is long, because buyers open a mailed link
// months after they have bought.
const defaultGuestOverlap = 365 * 24 * time.Hour

func readGuestRotation(c *Request) guest.Rotation {
	body := c.Body()
	r := guest.Rotation{Overlap: defaultGuestOverlap, IdempotencyKey: c.IdempotencyKey()}
	if body.Has("overlap_seconds") {
		r.Overlap = time.Duration(body.Integer("overlap_seconds", 0, int64(guest.MaxOverlap/time.Second))) * time.Second
	}
	return r
}

// readSaleQuery decodes the staff's request to check whether an event is ready for sale to guests. It adds what only the server
// knows: how it authenticates callers, and whether it sees their addresses.
func (a *API) readSaleQuery(c *Request) guest.SaleQuery {
	c.Consistency()
	return guest.SaleQuery{EventID: c.Path("event_id"), Trusting: a.TrustsCallers || a.OwnAuth, HiddenAddresses: a.cameThroughUntrustedProxy(c)}
}

// cameThroughUntrustedProxy guesses whether a proxy hides the addresses of buyers from the server. It judges by c, a request of staff.
// There are two signs. The caller's address may be unknown. Or it may be a private address while no proxy is trusted, which suggests a
// proxy that adds no forwarding header.
func (a *API) cameThroughUntrustedProxy(c *Request) bool {
	from := c.Caller.Address
	if !from.IsValid() {
		return true
	}
	return from.IsPrivate() && !a.TrustsProxies
}

// guestLanguage returns the language that the request names. If it names none and the caller is a guest, it returns the browser's
// language.
func guestLanguage(c *Request, named string) string {
	if named == "" && c.Caller.Identity.IsGuest() {
		return browserLanguage(c)
	}
	return named
}

var firstLanguage = regexp.MustCompile(`^([A-Za-z]{2,3}(?:-[A-Za-z0-9]{1,8}){0,3}) *(?:[,;]|$)`)

// browserLanguage returns the first tag in Accept-Language, which browsers sort by preference; "" if it has none.
func browserLanguage(c *Request) string {
	if m := firstLanguage.FindStringSubmatch(request.First(c.Header.Values("Accept-Language"))); m != nil {
		return m[1]
	}
	return ""
}
