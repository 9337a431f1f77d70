package access

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// How long sessions last, and how long a one-time link can be used.
const (
	DefaultSessionLength = 12 * time.Hour
	MaxSessionLength     = 30 * 24 * time.Hour
	DefaultLinkValidity  = 10 * time.Minute
	MaxLinkValidity      = 24 * time.Hour
)

// The ways in which a session is started.
const (
	ByLink     = "link"
	ByKey      = "key"
	ByProvider = "oidc"
)

// Unused is the status of a session whose link has not been opened yet. Afterwards it is [Active].
const Unused = "unused"

const (
	sessionPrefix       = "ses_"
	sessionSecretPrefix = "uss_"
	linkPrefix          = "usl_"
)

// Person is somebody who may sign in.
type Person struct {
	Name   string // for the audit log
	Role   Role   // any of [Roles] but Gateway
	Venues []string
	// Subject identifies the person at an identity provider. For a link it is a [Staff.StaffID], and the session ends when that member
	// of staff is removed.
	Subject string
}

// Session describes a person's session, without its secret.
type Session struct {
	SessionID string    `json:"session_id"`
	Name      string    `json:"name"`
	Role      Role      `json:"role"`
	Venues    []string  `json:"venues"`           // never null; empty: all venues
	Method    string    `json:"method"`           // link, key or oidc
	KeyID     string    `json:"key_id,omitempty"` // the key with whose revocation it ends
	Subject   string    `json:"subject,omitempty"`
	Status    string    `json:"status"` // unused or active
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"` // of the link, while that is unused
}

// Validate returns a *[FieldError] if the person cannot have a session.
func (p Person) Validate() error {
	_, err := p.session(time.Time{})
	return err
}

// session returns a session with a new id, and without a secret or an end.
func (p Person) session(now time.Time) (*directory.Session, error) {
	role, known := roleNamed(string(p.Role))
	switch {
	case strings.TrimSpace(p.Name) == "":
		return nil, &FieldError{"name", "is required: name the person"}
	case !known || role == Gateway:
		return nil, &FieldError{"role", fmt.Sprintf("%q is not one of %s", p.Role, roleList(RolesWith(ReadDoor)))}
	case role == Admin && len(p.Venues) > 0:
		return nil, &FieldError{"venues", "cannot restrict an admin: use the shop role"}
	}

	k, err := NewKey{Name: p.Name, Role: role, Venues: p.Venues}.checked(now)
	if err != nil {
		return nil, err
	}
	return &directory.Session{
		ID: sessionPrefix + newID(), Name: k.Name, Role: k.Role, Venues: k.Venues, Subject: directory.Truncate(p.Subject, directory.MaxKeyText), Created: now.UnixMilli(),
	}, nil
}

func newSecret(prefix, sessionID string) (string, [32]byte) {
	secret := prefix + strings.TrimPrefix(sessionID, sessionPrefix) + "_" + rand.Text()
	return secret, sha256.Sum256([]byte(secret))
}

func describeSession(s *directory.Session) Session {
	out := Session{
		SessionID: s.ID, Name: s.Name, Role: Role(s.Role), Venues: append([]string{}, s.Venues...), Method: ByProvider, KeyID: s.KeyID, Subject: s.Subject,
		Status: Active, CreatedAt: timeOf(s.Created), ExpiresAt: timeOf(s.Expires),
	}
	if s.Link {
		out.Method = ByLink
	} else if s.KeyID != "" {
		out.Method = ByKey
	}
	if s.Started == 0 {
		out.Status = Unused
	}
	return out
}

// IsSessionID reports whether a text has the form of a session's id.
func IsSessionID(id string) bool {
	rest, ok := strings.CutPrefix(id, sessionPrefix)
	return ok && len(rest) == idLength && strings.Trim(rest, "abcdefghijklmnopqrstuvwxyz234567") == ""
}

// SessionID returns the id of the caller's session, "" if it has none.
func (i *Identity) SessionID() string {
	if i == nil || !IsSessionID(i.KeyID) {
		return ""
	}
	return i.KeyID
}

// ErrSessionEnded is the [ErrUnauthenticated] of a session that has expired, or was revoked.
var ErrSessionEnded = fmt.Errorf("%w: the session has ended: sign in again", ErrUnauthenticated)

// RecogniseSession authenticates a session's secret. [Access.Recognise] does not accept one, so that it cannot be sent as a bearer
// token. Errors: [ErrUnauthenticated], read errors.
func (acc *Access) RecogniseSession(ctx context.Context, secret string) (*Identity, error) {
	a := serviceOf(acc)
	s, err := a.sessionWith(ctx, sessionSecretPrefix, secret)
	if err != nil {
		return nil, err
	}
	if !a.isLive(s) {
		return nil, ErrSessionEnded
	}

	if k, err := a.existingKey(s.KeyID); err == nil && !s.Link {
		_ = a.use(k) // the key is valid, since a session ends no later than its key
	}
	return &Identity{Role: Role(s.Role), KeyID: s.ID, Name: s.Name, Venues: s.Venues, Organizer: organizerOf(s.Venues), Expires: timeOf(s.Expires)}, nil
}

func (a *service) checkSession(id string) error {
	s, err := a.session(id)
	if err == nil && !a.isLive(s) {
		return ErrSessionEnded
	}
	return err
}

func (a *service) isLive(s *directory.Session) bool {
	return s != nil && s.Revoked == 0 && a.now().UnixMilli() < s.Expires
}

func (a *service) session(id string) (s *directory.Session, err error) {
	err = a.view(func(d *directory.Directory) { s = d.Session(id) })
	return s, err
}

// sessionWith returns the session of a secret or link token, even an ended one, or nil. It catches up once, because the session
// may be new on another node.
func (a *service) sessionWith(ctx context.Context, prefix, secret string) (*directory.Session, error) {
	id, ok := idIn(prefix, secret)
	if !ok {
		return nil, nil
	}
	sum := sha256.Sum256([]byte(secret))

	// A single node has nobody to catch up with, once it has read its own log.
	caughtUp := a.replicas.Alone() && a.KnowsKeys() == nil
	for {
		s, err := a.session(sessionPrefix + id)
		if s != nil && subtle.ConstantTimeCompare(sum[:], s.Secret[:]) == 1 {
			return s, nil
		}
		if err != nil || caughtUp {
			return nil, err
		}
		if err := a.catchUp(ctx); err != nil {
			return nil, err
		}
		caughtUp = true
	}
}
