package access

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/apikey"
)

var (
	// ErrUnknownSession means that no session has this id. One is forgotten some time after it has expired.
	ErrUnknownSession = directory.ErrUnknownSession
	// ErrTooManySessions means that too many sessions have not reached their end: in all, of one key, or of one user of the
	// identity provider.
	ErrTooManySessions = directory.ErrTooManySessions
)

// Started is a new session with its secret, which cannot be retrieved again.
type Started struct {
	Session
	Secret string        `json:"-"`
	Left   time.Duration `json:"-"` // until it expires, by the engine's clock
}

func (a *service) started(s *directory.Session, secret string) Started {
	return Started{describeSession(s), secret, timeOf(s.Expires).Sub(a.now())}
}

// NewLink is a request for a one-time link.
type NewLink struct {
	Person
	// By is who asks for the link. The link and its session end with that caller's API key or, for a caller in a session, with
	// its key or their removal from the staff list.
	By *Identity
	// Validity is how long the link can be used, and Length how long its session lasts from then on. 0 means the default.
	Validity, Length time.Duration
	// With IdempotencyKey, a retry gets [ErrAlreadyCreated] in place of a second link.
	IdempotencyKey string
}

// Link is a session that starts when [Access.SignInWithLink] gets its token.
type Link struct {
	Session
	Token string `json:"token"`
}

// CreateLink creates a one-time link. Errors: *[FieldError], [ErrTooManySessions], [ErrAlreadyCreated], consensus errors.
func (acc *Access) CreateLink(ctx context.Context, request NewLink) (Link, error) {
	a := serviceOf(acc)
	session, err := request.session(a.now())
	if err = cmp.Or(err, checkLength("valid_seconds", request.Validity, MaxLinkValidity), checkLength("session_seconds", request.Length, MaxSessionLength)); err != nil {
		return Link{}, err
	}

	session.KeyID, err = a.keyBehind(request.By)
	if err != nil {
		return Link{}, err
	}

	// The link takes the Subject of a maker who is on the staff list, so that an admin cannot make a link that outlasts their own
	// removal.
	maker, _ := a.session(request.By.SessionID()) // on an error, the write below fails too
	if maker != nil && maker.Link {
		session.Subject = cmp.Or(maker.Subject, session.Subject)
	}
	fields := append([]string{"link", session.Name, session.Role, request.Validity.String(), request.Length.String()}, session.Venues...)
	session.ID = sessionPrefix + idOfRequest(request.By, request.IdempotencyKey, fields...)
	token := makeLink(session, request.Length)
	if err := a.putLink(ctx, session, cmp.Or(request.Validity, DefaultLinkValidity)); err != nil {
		return Link{}, err
	}
	return Link{describeSession(session), token}, nil
}

// putLink reads the link back, because the log silently keeps one that an earlier attempt has stored under the same id.
func (a *service) putLink(ctx context.Context, link *directory.Session, validity time.Duration) error {
	if err := a.ready(ctx); err != nil {
		return err
	}
	if replicas.IsRepeat(ctx) { // the link may have expired and been forgotten
		return alreadyCreated(link.ID)
	}
	if err := a.putSession(ctx, link, validity); err != nil {
		return err
	}
	if err := a.catchUp(ctx); err != nil {
		return replicas.Applied(err)
	}
	stored, err := a.session(link.ID)
	if stored != nil && stored.Secret != link.Secret {
		return alreadyCreated(link.ID)
	}
	return replicas.Applied(err)
}

// makeLink turns a new session into an unused link, whose length counts from when it is opened.
func makeLink(s *directory.Session, length time.Duration) (token string) {
	token, s.Secret = newSecret(linkPrefix, s.ID)
	s.Link = true
	s.Length = cmp.Or(length, DefaultSessionLength).Milliseconds()
	return token
}

func checkLength(field string, length, limit time.Duration) error {
	if length == 0 {
		return nil
	}
	if length < time.Second || length > limit {
		return &FieldError{field, fmt.Sprintf("must be from 1 to %.0f seconds", limit.Seconds())}
	}
	return nil
}

func (a *service) keyBehind(i *Identity) (string, error) {
	if i == nil {
		return "", nil
	}
	if i.SessionID() == "" {
		return i.KeyID, nil
	}
	s, err := a.session(i.KeyID)
	if s == nil {
		return "", cmp.Or(err, ErrSessionEnded)
	}
	return s.KeyID, nil
}

func (a *service) putSession(ctx context.Context, s *directory.Session, life time.Duration) error {
	if err := a.ready(ctx); err != nil {
		return err
	}
	s.Expires = s.Created + life.Milliseconds()
	if k, err := a.existingKey(s.KeyID); err == nil && k.Expires > 0 {
		s.Expires = min(s.Expires, k.Expires)
	}
	_, err := a.propose(ctx, (*directory.PutSession)(s))
	return err
}

// SignIn starts a session for a person whom the caller has authenticated. A length of 0 means [DefaultSessionLength].
// Errors: *[FieldError], [ErrTooManySessions], consensus errors.
func (acc *Access) SignIn(ctx context.Context, p Person, length time.Duration) (Started, error) {
	p.Subject = cmp.Or(p.Subject, p.Name) // each person has a limit of their own
	return serviceOf(acc).start(ctx, p, "", length)
}

// SignInWithKey starts a session with the name, role and venues of a key. It ends no later than the key. Errors:
// [ErrUnauthenticated], [ErrForbidden] for a gateway's key, and those of [Access.SignIn].
func (acc *Access) SignInWithKey(ctx context.Context, secret string, length time.Duration) (Started, error) {
	if !IsSecret(secret) {
		return Started{}, fmt.Errorf("%w: this is not a key: keys begin with %s", ErrUnauthenticated, secretPrefix)
	}
	identity, err := acc.Recognise(ctx, secret)
	if err != nil {
		return Started{}, cmp.Or(acc.KnowsKeys(), err)
	}
	if identity.Role == Gateway {
		return Started{}, fmt.Errorf("%w: a gateway's key cannot sign in", ErrForbidden)
	}
	return serviceOf(acc).start(ctx, Person{Name: identity.Name, Role: identity.Role, Venues: identity.Venues}, identity.KeyID, length)
}

func (a *service) start(ctx context.Context, p Person, keyID string, length time.Duration) (Started, error) {
	session, err := p.session(a.now())
	if err = cmp.Or(err, checkLength("session_seconds", length, MaxSessionLength)); err != nil {
		return Started{}, err
	}
	var secret string
	secret, session.Secret = newSecret(sessionSecretPrefix, session.ID)
	session.KeyID = keyID
	session.Started = session.Created
	if err := a.putSession(ctx, session, cmp.Or(length, DefaultSessionLength)); err != nil {
		return Started{}, err
	}
	return a.started(session, secret), nil
}

// SignInWithLink starts the session of a link's token. That succeeds once, on whichever node. Errors: [ErrUnauthenticated],
// consensus errors.
func (acc *Access) SignInWithLink(ctx context.Context, token string) (Started, error) {
	a := serviceOf(acc)
	if err := a.ready(ctx); err != nil {
		return Started{}, err
	}
	link, err := a.sessionWith(ctx, linkPrefix, token)
	if !a.isLive(link) { // so that guesses write nothing to the log
		return Started{}, cmp.Or(err, directory.ErrLinkEnded)
	}

	// The log lets only one UseLink succeed.
	secret, sum := newSecret(sessionSecretPrefix, link.ID)
	if _, err := a.propose(ctx, &directory.UseLink{ID: link.ID, Token: link.Secret, Secret: sum, At: a.now().UnixMilli()}); err != nil {
		return Started{}, err
	}
	s, err := a.sessionWith(ctx, sessionSecretPrefix, secret)
	if s == nil {
		return Started{}, replicas.Applied(cmp.Or(err, ErrSessionEnded))
	}
	return a.started(s, secret), nil
}

// SignOut revokes the session that has this secret. It does nothing if there is none. Errors: consensus errors.
func (acc *Access) SignOut(ctx context.Context, secret string) error {
	s, err := serviceOf(acc).sessionWith(ctx, sessionSecretPrefix, secret)
	if s == nil {
		return err
	}
	return acc.RevokeSession(replicas.WithoutCaller(ctx), s.ID, KeepDependents) // a retry comes from a session that is already revoked
}

// RevokeSession ends a session or an unused link, with the guarantee of [Access.Revoke]. It is idempotent, so retry it after an
// error. Errors: *[DependentsError], [ErrUnknownSession], consensus errors.
func (acc *Access) RevokeSession(ctx context.Context, sessionID string, dependents ...Dependents) error {
	a := serviceOf(acc)
	if !IsSessionID(sessionID) {
		return ErrUnknownSession
	}
	if err := a.ready(ctx); err != nil {
		return err
	}

	// Anyone with an ended session's cookie can repeat a sign-out forever, so do not write that twice.
	s, _ := a.session(sessionID) // on an error, the write below fails too
	if isRepeated := s != nil && s.Revoked != 0 && slices.Contains(dependents, KeepDependents); !isRepeated {
		if err := a.endAccess(ctx, &directory.EndAccess{Kind: directory.OfSession, ID: sessionID}, dependents...); err != nil {
			return err
		}
	}
	err := a.revokeSessionsInGroups(ctx, func(s *directory.Session) bool { return s.ID == sessionID })
	if err == nil {
		err = a.revokeDependentsInGroups(ctx, dependents)
	}
	return replicas.AfterSteps(1, err) // the directory's step has taken effect
}

// revokeSessionsInGroups makes the shard groups reject the commands of sessions that the directory has just revoked.
func (a *service) revokeSessionsInGroups(ctx context.Context, matches func(*directory.Session) bool) error {
	if err := a.catchUp(ctx); err != nil {
		return err
	}
	var all []*directory.Session
	if err := a.view(func(d *directory.Directory) { all = d.Sessions() }); err != nil {
		return err
	}

	// An unused link has sent no commands. A group forgets a revocation once both the wall clock and the log's clock have passed
	// ForgetAt.
	var ended []apikey.Expiring
	now := min(a.now().UnixMilli(), a.replicas.Reader(directoryGroup).Now())
	for _, s := range all {
		if s.Started != 0 && matches(s) && now < s.ForgetAt() {
			ended = append(ended, apikey.Expiring{Key: apikey.Of(s.ID), Until: s.ForgetAt()})
		}
	}
	for some := range slices.Chunk(ended, apikey.MaxExpiring) {
		if err := a.replicas.CommitInGroups(ctx, &apikey.RevokeExpiring{Keys: some, At: a.now().UnixMilli()}); err != nil {
			return err
		}
	}
	return nil
}

// Sessions returns the sessions and unused links that have not ended, newest first.
func (acc *Access) Sessions(ctx context.Context) ([]Session, error) {
	a := serviceOf(acc)
	var all []*directory.Session
	if err := a.viewFresh(ctx, func(d *directory.Directory) { all = d.Sessions() }); err != nil {
		return nil, err
	}
	var out []Session
	for _, s := range slices.Backward(all) {
		if a.isLive(s) {
			out = append(out, describeSession(s))
		}
	}
	return out, nil
}
