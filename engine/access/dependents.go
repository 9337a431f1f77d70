package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/apikey"
)

// Dependents says what a revocation or a demotion does with the keys, staff, sign-in links and webhooks that its subject has created, and with
// what those have created in turn. Changing a webhook's URL, venues or secret, or a person's address, role or venues, counts as
// creating. The creator is the key or session of the engine.Caller in the context. The caller of the revocation is no dependent.
//
// A revocation takes at most one Dependents. Without one, it returns a *[DependentsError] if there are any, and changes nothing.
type Dependents string

// The choices about dependents.
const (
	KeepDependents   Dependents = "keep"   // as for a rotation. A later revocation of the same subject still finds them
	RevokeDependents Dependents = "revoke" // as after a leak
)

// ErrHasDependents is wrapped by [DependentsError].
var ErrHasDependents = directory.ErrHasDependents

// DependentsError lists what would outlast a revocation.
type DependentsError struct {
	Dependents []Dependent // the newest 1,000, newest first
	Total      int         // of all, also those that are not listed
}

const maxListedDependents = 1000

func (e *DependentsError) Error() string {
	return fmt.Sprintf("%v (keys, staff, sign-in links or webhooks: %d): say whether to keep or revoke these dependents", ErrHasDependents, e.Total)
}

func (*DependentsError) Unwrap() error { return ErrHasDependents }

// Dependent is one entry of a [DependentsError].
type Dependent struct {
	Kind      string    `json:"kind"` // key, staff, session or webhook
	ID        string    `json:"id"`
	Name      string    `json:"name"`           // for staff the e-mail address, and for a webhook the URL
	Role      Role      `json:"role,omitempty"` // a webhook has none
	Venues    []string  `json:"venues"`         // never null; empty: all venues
	CreatedAt time.Time `json:"created_at"`
}

func checkChoice(choices ...Dependents) error {
	if len(choices) > 1 || !slices.Contains([]Dependents{"", KeepDependents, RevokeDependents}, cmp.Or(choices...)) {
		return &FieldError{"dependents", "must be keep or revoke"}
	}
	return nil
}

// endAccess ends the access of a key, a session or a member of staff in the directory, and that of their dependents if that is the
// choice. It completes c.
func (a *service) endAccess(ctx context.Context, c *directory.EndAccess, choices ...Dependents) error {
	if err := checkChoice(choices...); err != nil {
		return err
	}
	choice := cmp.Or(choices...)
	c.Cascade = choice == RevokeDependents
	c.Caller = a.replicas.APIKey(ctx)

	// A cluster with nodes of the previous release records no creators, and must still be able to revoke.
	recordsCreators, err := a.recordsCreators(ctx)
	if err != nil {
		return err
	}
	if choice == KeepDependents || !recordsCreators {
		_, err = a.propose(ctx, c.Plain())
		return err
	}

	_, err = a.propose(ctx, c)
	if errors.Is(err, ErrHasDependents) {
		return a.listDependents(ctx, c)
	}
	return err
}

func (a *service) recordsCreators(ctx context.Context) (bool, error) {
	isCurrent := func() bool { return a.replicas.Reader(directoryGroup).Version() >= directory.CreatorsVersion }
	if isCurrent() {
		return true, nil
	}
	err := a.catchUp(ctx)
	return isCurrent(), err
}

// listDependents returns the error for a revocation that the log has refused.
func (a *service) listDependents(ctx context.Context, c *directory.EndAccess) error {
	if err := a.catchUp(ctx); err != nil {
		return err
	}
	var found directory.Dependents
	if err := a.view(func(d *directory.Directory) { found = d.DependentsOf(c.ID, c.Caller) }); err != nil {
		return err
	}

	list := []Dependent{}
	add := func(kind, id, name, role string, venues []string, created int64) {
		list = append(list, Dependent{kind, id, name, Role(role), append([]string{}, venues...), timeOf(created)})
	}
	for _, k := range found.Keys {
		add("key", k.ID, k.Name, k.Role, k.Venues, k.Created)
	}
	for _, p := range found.Staff {
		add("staff", p.ID, p.Email, p.Role, p.Venues, p.Created)
	}
	for _, s := range found.Sessions {
		add("session", s.ID, s.Name, s.Role, s.Venues, s.Created)
	}
	for _, w := range found.Webhooks {
		add("webhook", publicid.Webhook(w.ID), w.URL, "", append([]string{w.Venue}, w.OtherVenues...), w.Created)
	}
	slices.SortStableFunc(list, func(a, b Dependent) int { return b.CreatedAt.Compare(a.CreatedAt) })
	return &DependentsError{Dependents: list[:min(len(list), maxListedDependents)], Total: len(list)}
}

// revokeDependentsInGroups tells the groups about every revoked key and session that they lack. That includes the dependents of
// an earlier attempt, which the directory no longer lists.
func (a *service) revokeDependentsInGroups(ctx context.Context, choices []Dependents) error {
	if !slices.Contains(choices, RevokeDependents) {
		return nil
	}
	if err := a.revokeSessionsInGroups(ctx, func(s *directory.Session) bool { return s.Revoked != 0 }); err != nil {
		return err
	}

	// The step above has caught up with the directory.
	var keys []*directory.Key
	if err := a.view(func(d *directory.Directory) { keys = d.Keys() }); err != nil {
		return err
	}
	for _, k := range keys {
		if k.Revoked == 0 {
			continue
		}
		if err := a.replicas.RevokeInGroups(ctx, apikey.Of(k.ID)); err != nil {
			return err
		}
	}
	return nil
}
