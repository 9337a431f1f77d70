package boxoffice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Tokens and codes are derived from one secret of the cluster, so none of them is stored.

const guestTokenLife = time.Hour

// GuestToken issues a buyer token for the event's venue. It writes to the log only to create the cluster's secret. A returning
// guest always gets a token, to read their orders: the event's settings are checked again at purchase. It does not limit wrong
// codes; package transport does.
//
// Errors: engine.ErrUnknownEvent, guest.ErrCheckoutOff, guest.ErrConfirmationRequired, guest.ErrCodeInvalid,
// access.ErrUnauthenticated for an invalid refresh token, *engine.InvalidError, read errors.
func (o *Office) GuestToken(ctx context.Context, r guest.Request) (token guest.Token, _ error) {
	e := instanceOf(o)
	ref, _, err := e.Find(ctx, catalog.EventID(r.EventID))
	if err != nil {
		return token, err
	}

	venue := ref.Settings.VenueID
	now := e.Wall()
	var address string
	switch {
	case r.Confirms():
		token.HolderID, address, err = e.confirmedGuest(ctx, venue, &r)
	case r.RefreshToken != "":
		token.HolderID, address, err = e.returningGuest(ctx, venue, strings.TrimSpace(r.RefreshToken))
	default:
		const confirmed = false
		token.HolderID = guests.NewHolder()
		err = txn.Confirm(ctx, ref, func(ref *catalog.Event) error { return ref.CheckSellsToGuests(confirmed) })
	}
	if err != nil {
		return guest.Token{}, err
	}

	secret, err := guests.EnsureSecret(ctx, e.Replicas, now)
	if err != nil {
		return guest.Token{}, err
	}
	e.GuestAddresses.Note(engine.CallerFrom(ctx).Address) // for CheckSale
	token.Confirmed = guests.IsConfirmed(token.HolderID)
	token.RefreshToken = guests.WithAddress(guests.RefreshToken(secret, now, venue, token.HolderID), address)
	token.Token, token.ExpiresAt, err = e.signBuyerToken(secret, token.HolderID, guestTokenLife, guests.Claims{Venues: []string{venue}, Email: address})
	return token, err
}

func (e *instance) confirmedGuest(ctx context.Context, venue string, r *guest.Request) (holder, address string, _ error) {
	address, badAddress := guests.PlainAddress(r.Email)
	code, badCode := guests.CleanCode(r.Code)
	if err := cmp.Or(badAddress, input.Required("challenge", r.Challenge != ""), badCode); err != nil {
		return "", "", err
	}
	mailbox := mail.Mailbox(address)
	secret, err := guests.Verify(ctx, e.Replicas, guest.ErrCodeInvalid, func(s *directory.GuestSecret) bool {
		return guests.IsCode(s, e.Wall(), venue, mailbox, r.Challenge, code)
	})
	if err != nil {
		return "", "", err
	}
	return guests.ConfirmedHolder(secret, venue, mailbox), address, nil
}

func (e *instance) returningGuest(ctx context.Context, venue, text string) (holder, address string, err error) {
	holder, address, err = guests.Returning(ctx, e.Replicas, e.Wall(), venue, text)
	if errors.Is(err, guests.ErrRefreshToken) {
		err = fmt.Errorf("%w: %w", access.ErrUnauthenticated, err)
	}
	return holder, address, err
}

func (e *instance) signBuyerToken(s *directory.GuestSecret, holder string, life time.Duration, c guests.Claims) (token string, expires time.Time, err error) {
	expires = e.Wall().Add(life).Truncate(time.Second).UTC()
	c.Subject = holder
	c.ExpiresAt = jwt.NewNumericDate(expires)
	if e.TokenAudience != "" {
		c.Audience = []string{e.TokenAudience}
	}
	token, err = guests.Sign(s, c)
	return token, expires, err
}

// SendGuestCode mails a code in the background, with which GuestToken confirms the address on any node. The code is not stored. Errors:
// engine.ErrUnknownEvent, guest.ErrCheckoutOff, guest.ErrNetworkLimit, mail.ErrOff, *engine.InvalidError, engine.ErrOverloaded, that of
// r.Permit, read errors.
func (o *Office) SendGuestCode(ctx context.Context, r guest.CodeRequest) (none guest.Challenge, _ error) {
	e := instanceOf(o)
	address, badAddress := guests.PlainAddress(r.Email)
	language, badLanguage := input.Language(r.Language)
	ref, _, err := e.Find(ctx, catalog.EventID(r.EventID), badAddress, badLanguage)
	if err == nil {
		const confirmed = true
		err = txn.Confirm(ctx, ref, func(ref *catalog.Event) error { return ref.CheckSellsToGuests(confirmed) })
	}
	if err == nil && !e.SendsMail {
		err = mail.ErrOff
	}
	if err == nil && r.Permit != nil {
		err = r.Permit()
	}
	if err == nil {
		err = e.CountMail(ctx, address)
	}
	if err != nil {
		return none, err
	}

	now := e.Wall()
	secret, err := guests.EnsureSecret(ctx, e.Replicas, now)
	if err != nil {
		return none, err
	}
	expires := now.Add(guests.CodeLife).Truncate(time.Second).UTC()
	challenge, code := guests.NewCode(secret, ref.Settings.VenueID, mail.Mailbox(address), expires)
	return guest.Challenge{Challenge: challenge, ExpiresAt: expires}, e.Mail.Post(ref.Settings.VenueID, func(ctx context.Context) (*mail.Message, error) {
		m, err := mailing.AboutEvent(ctx, ref, mail.GuestCode)
		m.ExpiresAt = expires.In(m.Event.StartsAt.Location())
		m.To = address
		m.Language = language
		m.Code = code
		return m, err
	})
}

// RotateGuestSecret replaces the secret that signs guests' tokens, codes and mailed links, and ends the overlap of the previous
// rotation. Holder ids stay the same. Only the latest rotation's idempotency key is remembered. Errors: *engine.InvalidError,
// engine.ErrIdempotencyMismatch, consensus errors.
func (o *Office) RotateGuestSecret(ctx context.Context, r guest.Rotation) (out guest.Secret, _ error) {
	e := instanceOf(o)
	if err := e.CheckReady(ctx, input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey)); err != nil {
		return out, err
	}
	if r.Overlap < 0 || r.Overlap > guest.MaxOverlap {
		return out, input.Invalid("overlap_seconds", "must be from 0 to %d", guest.MaxOverlap/time.Second)
	}
	request := e.IdempotencyKey(ctx, "rotate guest secret", r.IdempotencyKey).OfSubject("")
	s, err := guests.Rotate(ctx, e.Replicas, e.Wall(), r.Overlap, request)
	if err != nil {
		return out, err
	}
	out = guest.Secret{Revision: int(s.Revision), CreatedAt: localtime.FromLog(s.Created)}
	if s.OldUntil != 0 {
		out.OldSecretExpiresAt = localtime.FromLog(s.OldUntil)
	}
	return out, nil
}
