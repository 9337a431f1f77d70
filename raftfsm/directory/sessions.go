package directory

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The errors of commands about sessions.
var (
	ErrUnknownSession  = errors.New("usher: no such session")
	ErrTooManySessions = errors.New("usher: there are too many sessions: wait until some have expired")
	ErrLinkEnded       = fmt.Errorf("%w: the link was already used, has expired, or was revoked", apikey.ErrUnauthenticated)
)

// The limits of sessions. A revoked session counts until its ForgetAt, because every group must remember the revocation that long.
const (
	MaxSessions = 20_000
	// MaxOwnSessions is how many sessions people may start themselves. The rest are for one-time links, so that an admin can
	// always get in.
	MaxOwnSessions = 18_000
	// MaxSessionsEach is how many may be started with one key, or by one user of an identity provider.
	MaxSessionsEach = 500
)

// sessionGrace is how long a session is remembered after it has expired, for nodes whose clocks are behind.
const sessionGrace = int64(time.Hour / time.Millisecond)

// Session authenticates a person's browser. All times are unix ms of the wall clock. A session is replaced, never changed.
type Session struct {
	ID      string
	Name    string
	Role    string
	Venues  []string
	KeyID   string   // the API key whose revocation also ends the session; "" if there is none
	Subject string   // the user at the identity provider, or Staff.ID; "" if there is none
	Link    bool     // it was made as a one-time link
	Secret  [32]byte // SHA-256 of the session's secret, or of the link's token until Started
	Created int64
	Started int64 // 0 while the link is unused
	Length  int64 // ms that the session of a link lasts from its start
	Expires int64 // the end of the session, or of the link until Started
	Revoked int64 // 0: not revoked
}

// ForgetAt returns the time from which no node accepts the session, even if it has not learned of a revocation.
func (s *Session) ForgetAt() int64 { return s.Expires + sessionGrace }

func (s *Session) valid() bool {
	return s.ID != "" && s.Name != "" && s.Role != "" && s.Expires > 0
}

// sessions never overwrites its slice, because a snapshot in progress may still read it.
type sessions struct {
	all     []*Session // in order of creation
	byID    map[string]*Session
	revoked map[apikey.ID]bool
}

// Session returns the session with this id, nil if there is none.
func (d *Directory) Session(id string) *Session { return d.sessions.byID[id] }

// Sessions returns all sessions in order of creation, with those that have ended and are not forgotten yet.
func (d *Directory) Sessions() []*Session { return slices.Clip(d.sessions.all) }

// PutSession adds a session, and forgets those that are long over. It is idempotent.
type PutSession Session

var opPutSession = opcode.Define[PutSession](opcode.Op{Number: 175, Since: shard.ConsoleVersion})

func (*PutSession) Op() *opcode.Op { return opPutSession }

// Fields encodes or decodes the command.
func (c *PutSession) Fields(f *fields.Fields) {
	for _, text := range []*string{&c.ID, &c.Name, &c.Role, &c.KeyID, &c.Subject} {
		fields.Blob(f, fields.Len8, text, MaxKeyText)
	}
	nameFields(f, &c.Venues)
	f.Limit(len(c.Venues) <= MaxKeyVenues)
	f.Flags(&c.Link)
	f.Array(c.Secret[:])
	for _, ms := range []*int64{&c.Created, &c.Started, &c.Length, &c.Expires, &c.Revoked} {
		fields.Fixed64(f, ms)
	}
}

func (c *PutSession) apply(d *Directory, now int64, out *shard.Result) {
	session := Session(*c)
	stored := &d.sessions
	key := d.Key(session.KeyID)
	keyIsGone := key == nil || key.Revoked > 0
	switch {
	case stored.byID[session.ID] != nil: // a retry, since ids are random
	case !session.valid() || session.Revoked != 0:
		out.Err = inventory.ErrBadRequest
	case session.KeyID != "" && keyIsGone:
		out.Err = apikey.ErrRevoked
	default:
		stored.forget(min(now, session.Created)) // the earlier of two clocks, so that a clock that is ahead cannot end sessions
		if !stored.hasRoomFor(&session) {
			out.Err = ErrTooManySessions
			return
		}
		stored.all = append(stored.all, &session)
		stored.index(&session)
	}
}

// RestoreSession adds a session from a snapshot. It returns false if that is invalid, a duplicate or one too many.
func (d *Directory) RestoreSession(s Session) bool {
	if !s.valid() || d.Session(s.ID) != nil || len(d.sessions.all) >= MaxSessions {
		return false
	}
	d.sessions.all = append(d.sessions.all, &s)
	d.sessions.index(&s)
	return true
}

func (x *sessions) hasRoomFor(s *Session) bool {
	if s.Link {
		return len(x.all) < MaxSessions
	}
	same := 0
	for _, other := range x.all {
		if !other.Link && other.KeyID == s.KeyID && other.Subject == s.Subject {
			same++
		}
	}
	return len(x.all) < MaxOwnSessions && same < MaxSessionsEach
}

func (x *sessions) index(s *Session) {
	if x.byID == nil {
		x.byID = map[string]*Session{}
		x.revoked = map[apikey.ID]bool{}
	}
	x.byID[s.ID] = s
	if s.Revoked > 0 {
		x.revoked[apikey.Of(s.ID)] = true
	}
}

func (x *sessions) forget(now int64) {
	x.all = slices.DeleteFunc(slices.Clone(x.all), func(s *Session) bool {
		if s.ForgetAt() > now {
			return false
		}
		delete(x.byID, s.ID)
		delete(x.revoked, apikey.Of(s.ID))
		return true
	})
}

func (x *sessions) change(matches func(*Session) bool, edit func(*Session)) {
	x.all = slices.Clone(x.all)
	for i, s := range x.all {
		if matches(s) {
			x.all[i] = new(*s)
			edit(x.all[i])
			x.index(x.all[i])
		}
	}
}

// revoke stores a time of at least 1, since 0 means not revoked.
func (x *sessions) revoke(now int64, matches func(*Session) bool) {
	x.change(func(s *Session) bool { return s.Revoked == 0 && matches(s) }, func(s *Session) { s.Revoked = max(now, 1) })
}

// UseLink starts the session of a one-time link, and gives it a secret of its own. It is idempotent. Errors: ErrLinkEnded.
type UseLink struct {
	ID            string
	Token, Secret [32]byte // SHA-256
	At            int64
}

var opUseLink = opcode.Define[UseLink](opcode.Op{Number: 176, Since: shard.ConsoleVersion})

func (*UseLink) Op() *opcode.Op { return opUseLink }

func (c *UseLink) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.ID, MaxKeyText)
	f.Array(c.Token[:])
	f.Array(c.Secret[:])
	fields.Fixed64(f, &c.At)
}

func (c *UseLink) apply(d *Directory, _ int64, out *shard.Result) {
	switch link := d.Session(c.ID); {
	case link != nil && link.Started != 0 && link.Secret == c.Secret: // a retry
	case link == nil || link.Started != 0 || link.Revoked != 0:
		out.Err = ErrLinkEnded
	case link.Secret != c.Token || c.At <= 0 || c.At >= link.Expires:
		out.Err = ErrLinkEnded
	default:
		d.sessions.change(func(s *Session) bool { return s == link }, func(s *Session) {
			s.Secret = c.Secret
			s.Started = c.At
			s.Expires = c.At + s.Length
			if key := d.Key(s.KeyID); key != nil && key.Expires > 0 {
				s.Expires = min(s.Expires, key.Expires)
			}
		})
	}
}

// RevokeSession ends a session or an unused link. It is idempotent. Errors: ErrUnknownSession.
type RevokeSession struct{ ID string }

var opRevokeSession = opcode.Define[RevokeSession](opcode.Op{Number: 177, Since: shard.ConsoleVersion})

func (*RevokeSession) Op() *opcode.Op            { return opRevokeSession }
func (c *RevokeSession) Fields(f *fields.Fields) { fields.Blob(f, fields.Len8, &c.ID, MaxKeyText) }

func (c *RevokeSession) apply(d *Directory, now int64, out *shard.Result) {
	if d.Session(c.ID) == nil {
		out.Err = ErrUnknownSession
		return
	}
	d.sessions.revoke(now, func(s *Session) bool { return s.ID == c.ID })
}
