package access

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/directory"
)

// MailedLinkValidity is how long a link of [Access.MailLink] can be used.
const MailedLinkValidity = 15 * time.Minute

// postFunc calls compose in the background, and sends its message, if any, or logs its error.
type postFunc = func(compose func(context.Context) (*mail.Message, error)) error

// UseMail lets staff get their links by mail. Only package engine calls it, before the first use.
//
//go:noinline
func (acc *Access) UseMail(post postFunc) { serviceOf(acc).post = post }

// CountMail sets the function that counts each message of MailLink against the mail limits. Its error prevents the message. Only
// package engine calls it, with UseMail.
//
//go:noinline
func (acc *Access) CountMail(count func(ctx context.Context, to string) error) {
	serviceOf(acc).countMail = count
}

// MailsLinks reports whether the engine sends mail.
//
//go:noinline
func (acc *Access) MailsLinks() bool { return serviceOf(acc).post != nil }

// LinkByMail is somebody's request for a sign-in link.
type LinkByMail struct {
	Email         string
	Language      string        // of the message, as a BCP 47 tag; may be empty
	SessionLength time.Duration // 0 means the default
}

// MailLink sends a one-time link to an address, if that is on the staff list. It looks the address up in the background, so the
// caller learns nothing. Each call counts against engine.Config.MailLimits. Errors: *[FieldError], *engine.InvalidError, [mail.ErrOff],
// guest.ErrNetworkLimit, engine.ErrOverloaded.
func (acc *Access) MailLink(ctx context.Context, r LinkByMail) error {
	a := serviceOf(acc)
	address, badAddress := staffAddress(r.Email)
	language, badLanguage := input.Language(r.Language)
	if err := cmp.Or(a.ready(ctx), badAddress, badLanguage, checkLength("session_seconds", r.SessionLength, MaxSessionLength)); err != nil {
		return err
	}
	if a.post == nil {
		return mail.ErrOff
	}
	if a.countMail != nil {
		if err := a.countMail(ctx, address); err != nil {
			return err
		}
	}
	return a.post(func(ctx context.Context) (*mail.Message, error) {
		state, err := a.latestStaff(ctx)
		person := state.find(func(person *directory.Staff) bool { return person.Email == address })
		if person == nil {
			return nil, err
		}
		return a.staffLink(ctx, person, a.now().Add(MailedLinkValidity), r.SessionLength, language)
	})
}

// sendFirstLink mails a link to a new person. It ignores errors, since the person is on the list by now and can ask for another
// link. It stores the link before it returns, so that a retry finds it.
func (a *service) sendFirstLink(ctx context.Context, p *directory.Staff, length time.Duration) {
	if expires := timeOf(p.Created).Add(MaxLinkValidity); a.post != nil && a.now().Before(expires) {
		m, err := a.staffLink(ctx, p, expires, length, "")
		_ = a.post(func(context.Context) (*mail.Message, error) { return m, err })
	}
}

func (a *service) staffLink(ctx context.Context, person *directory.Staff, expires time.Time, length time.Duration, language string) (*mail.Message, error) {
	link, err := personOf(person).session(a.now())
	if err != nil {
		return nil, err
	}
	token := makeLink(link, length)
	link.Expires = expires.UnixMilli()
	if _, err := a.propose(ctx, &directory.PutStaffLink{Session: *link, Revision: person.Revision}); err != nil {
		return nil, err
	}
	return &mail.Message{Kind: mail.StaffSignIn, To: person.Email, Name: person.Name, Language: language, Link: token, ExpiresAt: timeOf(link.Expires)}, nil
}
