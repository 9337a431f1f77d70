package access

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/inventory"
)

var (
	// ErrUnknownStaff means that nobody on the staff list has this id.
	ErrUnknownStaff = directory.ErrUnknownStaff
	// ErrStaffExists means that somebody else on the staff list has this address.
	ErrStaffExists = directory.ErrStaffExists
	// ErrTooManyStaff means that the staff list has 5,000 people.
	ErrTooManyStaff = directory.ErrTooManyStaff
)

// Staff is a person who may ask for sign-in links by mail.
type Staff struct {
	StaffID   string    `json:"staff_id"` // the Subject of their sessions
	Email     string    `json:"email"`    // in lower case
	Name      string    `json:"name"`
	Role      Role      `json:"role"`
	Venues    []string  `json:"venues"` // sorted, and never null; empty: all venues
	CreatedAt time.Time `json:"created_at"`
}

// NewStaff is a request to add somebody to the staff list. Name, Role and Venues are as for a [Person].
type NewStaff struct {
	Email  string
	Name   string
	Role   Role
	Venues []string
	// SessionLength is that of the session which the first link starts. 0 means the default.
	SessionLength time.Duration
	// By is the caller, whose namespace has IdempotencyKey.
	By             *Identity
	IdempotencyKey string
}

// StaffChange changes the fields that are not nil.
type StaffChange struct {
	StaffID string
	Email   *string   // where sign-in links go
	Name    *string   // for the audit log
	Role    *Role     // any of [Roles] but Gateway
	Venues  *[]string // empty: all venues
	// Dependents is required if the person has any, and loses a permission, a venue or their address.
	Dependents Dependents
}

func describeStaff(p *directory.Staff) Staff {
	return Staff{StaffID: p.ID, Email: p.Email, Name: p.Name, Role: Role(p.Role), Venues: append([]string{}, p.Venues...), CreatedAt: timeOf(p.Created)}
}

func personOf(p *directory.Staff) Person {
	return Person{Name: p.Name, Role: Role(p.Role), Venues: p.Venues, Subject: p.ID}
}

func staffAddress(text string) (string, error) {
	return input.PlainAddress("email", strings.ToLower(text))
}

func normalizeStaff(p *directory.Staff) (err error) {
	p.Email, err = staffAddress(p.Email)
	if err != nil {
		return err
	}
	s, err := personOf(p).session(time.Time{})
	if err == nil {
		p.Name = s.Name
		p.Role = s.Role
		p.Venues = slices.Sorted(slices.Values(s.Venues)) // another order must not end sessions
	}
	return err
}

func staffFields(p *directory.Staff) []string {
	return append([]string{p.Email, p.Name, p.Role}, p.Venues...)
}

type staffState struct {
	people   []*directory.Staff
	sessions []*directory.Session
}

func (a *service) latestStaff(ctx context.Context) (state staffState, err error) {
	if err := a.ready(ctx); err != nil {
		return state, err
	}
	if err := a.catchUp(ctx); err != nil {
		return state, err
	}
	err = a.view(func(d *directory.Directory) { state = staffState{d.Staff(), d.Sessions()} })
	return state, err
}

func (x staffState) find(matches func(*directory.Staff) bool) *directory.Staff {
	if at := slices.IndexFunc(x.people, matches); at >= 0 {
		return x.people[at]
	}
	return nil
}

func (x staffState) byID(id string) *directory.Staff {
	return x.find(func(p *directory.Staff) bool { return p.ID == id })
}

// hasSessions reports whether a person has any session, even an unused link or an ended one.
func (x staffState) hasSessions(staffID string) bool {
	return staffID != "" && slices.ContainsFunc(x.sessions, (&directory.Staff{ID: staffID}).Owns)
}

// Staff returns the staff list in order of creation.
func (acc *Access) Staff(ctx context.Context) ([]Staff, error) {
	var all []*directory.Staff
	if err := serviceOf(acc).viewFresh(ctx, func(d *directory.Directory) { all = d.Staff() }); err != nil {
		return nil, err
	}
	out := make([]Staff, len(all))
	for i, p := range all {
		out[i] = describeStaff(p)
	}
	return out, nil
}

// AddStaff adds a person and, if the engine sends mail, sends them a link that is valid for [MaxLinkValidity]. A retry returns the
// person as they are now. If they were removed, it returns [ErrUnknownStaff]. Other errors:
// *[FieldError], *engine.InvalidError, [ErrStaffExists], [ErrTooManyStaff], engine.ErrIdempotencyMismatch, consensus errors.
func (acc *Access) AddStaff(ctx context.Context, request NewStaff) (added Staff, err error) {
	a := serviceOf(acc)
	fields := []any{"add staff", request.By.Scope(), request.Email, request.Name, request.Role, request.Venues}
	err = a.once(ctx, request.IdempotencyKey, fields, func(ctx context.Context) (err error) {
		added, err = a.addStaff(ctx, request)
		return err
	})
	return added, err
}

func (a *service) addStaff(ctx context.Context, request NewStaff) (Staff, error) {
	person := &directory.Staff{Email: request.Email, Name: request.Name, Role: string(request.Role), Venues: request.Venues, Created: a.now().UnixMilli(), Revision: 1}
	invalid := normalizeStaff(person)
	err := cmp.Or(invalid, input.CheckRecipient("email", person.Email), input.CheckOptionalText("Idempotency-Key", request.IdempotencyKey), checkLength("session_seconds", request.SessionLength, MaxSessionLength))
	if err != nil {
		return Staff{}, err
	}

	// The id combines hashes of the idempotency key and of the request, so it identifies a retry even after the person has
	// changed, and exposes a reused key.
	key := cmp.Or(request.IdempotencyKey, rand.Text())
	idPrefixOfKey := fmt.Sprintf("stf_%.8x", input.Fingerprint(request.By.Scope(), "add staff", key))
	person.ID = fmt.Sprintf("%s%.4x", idPrefixOfKey, input.Fingerprint(append(staffFields(person), key)...))

	state, err := a.latestStaff(ctx)
	earlier := state.find(func(p *directory.Staff) bool { return strings.HasPrefix(p.ID, idPrefixOfKey) })
	switch {
	case err != nil:
	case earlier == nil:
		_, err = a.propose(ctx, &directory.PutStaff{Staff: *person})
	case earlier.ID == person.ID:
		person = earlier
	default:
		err = inventory.ErrIdempotencyMismatch
	}
	if err != nil && !errors.Is(err, directory.ErrConflict) { // in a conflict, a concurrent retry has added the person
		return Staff{}, err
	}

	if !state.hasSessions(person.ID) {
		a.sendFirstLink(ctx, person, request.SessionLength)
	}
	return describeStaff(person), nil
}

// ChangeStaff changes a person. A new address, role or list of venues ends their sessions as [Access.RemoveStaff] does. It is
// idempotent, so retry it after an error. Errors: *[FieldError], *engine.InvalidError, *[DependentsError], [ErrUnknownStaff],
// [ErrStaffExists], consensus errors.
func (acc *Access) ChangeStaff(ctx context.Context, c StaffChange) (Staff, error) {
	a := serviceOf(acc)
	if err := checkChoice(c.Dependents); err != nil {
		return Staff{}, err
	}

	// A write whose result was lost can conflict with itself, so after a conflict the change may already have taken effect.
	for conflicts := 0; ; conflicts++ {
		switch p, err := a.tryStaffChange(ctx, c); {
		case err == nil:
			return describeStaff(p), a.revokeStaffInGroups(ctx, p, c.Dependents)
		case !errors.Is(err, directory.ErrConflict):
			return Staff{}, replicas.AfterSteps(conflicts, err)
		}
	}
}

// tryStaffChange returns directory.ErrConflict after a concurrent change.
func (a *service) tryStaffChange(ctx context.Context, change StaffChange) (*directory.Staff, error) {
	state, err := a.latestStaff(ctx)
	old := state.byID(change.StaffID)
	if old == nil {
		return nil, cmp.Or(err, ErrUnknownStaff)
	}

	changed := &directory.Staff{
		ID: old.ID, Created: old.Created, Revision: old.Revision + 1, Email: *cmp.Or(change.Email, &old.Email), Name: *cmp.Or(change.Name, &old.Name),
		Role: *cmp.Or((*string)(change.Role), &old.Role), Venues: *cmp.Or(change.Venues, &old.Venues),
	}
	if err := normalizeStaff(changed); err != nil {
		return old, err
	}

	// Dependents that were kept can be revoked without a further change. A late attempt must spare those created since.
	cascades := change.Dependents == RevokeDependents && !replicas.IsRepeat(ctx)
	if !cascades && slices.Equal(staffFields(changed), staffFields(old)) {
		return old, nil
	}

	// Only a new address has to be acceptable as a recipient of mail.
	if err := input.CheckRecipient("email", changed.Email); err != nil && changed.Email != old.Email {
		return old, err
	}
	put := directory.PutStaff{Staff: *changed, Replaces: old.Revision}
	if cascades || losesAccess(old, changed) {
		return changed, a.endAccess(ctx, &directory.EndAccess{Kind: directory.OfChangedStaff, ID: old.ID, Change: put}, change.Dependents)
	}
	_, err = a.propose(ctx, &put)
	return changed, err
}

// losesAccess reports whether the reader of the old mailbox can no longer do something.
func losesAccess(old, changed *directory.Staff) bool {
	losesPermission := slices.ContainsFunc(allPermissions, func(p Right) bool { return Role(old.Role).May(p) && !Role(changed.Role).May(p) })
	isLost := func(venue string) bool { return !slices.Contains(changed.Venues, venue) }
	losesVenue := len(changed.Venues) > 0 && (len(old.Venues) == 0 || slices.ContainsFunc(old.Venues, isLost))
	return losesPermission || losesVenue || changed.Email != old.Email
}

// RemoveStaff removes a person. It ends their sessions and unused links, and those that they have made as an admin, with the
// guarantee of [Access.Revoke]. Retry it after a consensus error. [ErrUnknownStaff] means that nothing is left to end. Other error:
// *[DependentsError].
func (acc *Access) RemoveStaff(ctx context.Context, staffID string, dependents ...Dependents) error {
	a := serviceOf(acc)
	state, err := a.latestStaff(ctx)
	if err != nil {
		return err
	}

	// A person who is gone may have sessions that an earlier attempt has left unrevoked, and dependents.
	var hasCreated bool
	if err := a.view(func(d *directory.Directory) { hasCreated = d.IsFormerCreator(staffID) }); err != nil {
		return err
	}
	if state.byID(staffID) == nil && !state.hasSessions(staffID) && !hasCreated {
		return ErrUnknownStaff
	}

	if err := a.endAccess(ctx, &directory.EndAccess{Kind: directory.OfStaff, ID: staffID}, dependents...); err != nil {
		return err
	}
	return a.revokeStaffInGroups(ctx, &directory.Staff{ID: staffID}, dependents...)
}

// revokeStaffInGroups tells the groups about a person's revoked sessions and dependents. It spares sessions started since.
func (a *service) revokeStaffInGroups(ctx context.Context, p *directory.Staff, dependents ...Dependents) error {
	err := a.revokeSessionsInGroups(ctx, func(s *directory.Session) bool { return p.Owns(s) && s.Revoked != 0 })
	if err == nil {
		err = a.revokeDependentsInGroups(ctx, dependents)
	}
	return replicas.AfterSteps(1, err)
}
