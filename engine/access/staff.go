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
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file keeps the staff list: the people who may ask for sign-in links by mail. The list is stored in the directory, the Raft
// group that holds the cluster's shared data. Removing a person, or changing what they may do, also ends their sessions.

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
	// By is the scope of IdempotencyKey. The person does not depend on that caller's key.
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

// normalizeStaff validates a person, and gives their fields the form in which they are stored.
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

// staffState is the staff list and the sessions at one point of the log.
type staffState struct {
	people   []*directory.Staff
	sessions []*directory.Session
}

// latestStaff reads the staff list and the sessions, including changes that were just made through other nodes.
func (a *service) latestStaff(ctx context.Context) (x staffState, err error) {
	if err := a.ready(ctx); err != nil {
		return x, err
	}
	if err := a.catchUp(ctx); err != nil {
		return x, err
	}
	err = a.view(func(d *directory.Directory) { x = staffState{d.Staff(), d.Sessions()} })
	return x, err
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

// hasSessions reports whether a person has any session. It also counts unused links, and sessions that have ended and are not
// forgotten yet.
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
func (acc *Access) AddStaff(ctx context.Context, n NewStaff) (Staff, error) {
	a := serviceOf(acc)
	p := &directory.Staff{Email: n.Email, Name: n.Name, Role: string(n.Role), Venues: n.Venues, Created: a.now().UnixMilli(), Revision: 1}
	invalid := normalizeStaff(p)
	err := cmp.Or(invalid, input.CheckRecipient("email", p.Email), input.CheckOptionalText("Idempotency-Key", n.IdempotencyKey), checkLength("session_seconds", n.SessionLength, MaxSessionLength))
	if err != nil {
		return Staff{}, err
	}
	// The id consists of a hash of the idempotency key and a hash of the request. So it identifies a retry even after the person has
	// changed, and shows if the key is reused for another request.
	key := cmp.Or(n.IdempotencyKey, rand.Text())
	ofKey := fmt.Sprintf("stf_%.8x", input.Fingerprint(n.By.Scope(), "add staff", key))
	p.ID = fmt.Sprintf("%s%.4x", ofKey, input.Fingerprint(append(staffFields(p), key)...))

	// Add the person, unless an earlier request with this key has done so.
	x, err := a.latestStaff(ctx)
	switch earlier := x.find(func(p *directory.Staff) bool { return strings.HasPrefix(p.ID, ofKey) }); {
	case err != nil:
	case earlier != nil && earlier.ID != p.ID:
		err = inventory.ErrIdempotencyMismatch
	case earlier != nil:
		p = earlier
	default:
		if err = a.replicas.AwaitVersion(ctx, shard.GuestVersion, "staff lists"); err == nil {
			_, err = a.propose(ctx, &directory.PutStaff{Staff: *p})
		}
	}
	if err != nil && !errors.Is(err, directory.ErrConflict) { // only the same request can conflict
		return Staff{}, err
	}

	// Send the first link, unless an earlier attempt has stored it.
	if !x.hasSessions(p.ID) {
		a.sendFirstLink(ctx, p, n.SessionLength)
	}
	return describeStaff(p), nil
}

// ChangeStaff changes a person. A new address, role or list of venues ends their sessions as [Access.RemoveStaff] does. It is
// idempotent, so retry it after an error. Errors: *[FieldError], *engine.InvalidError, [ErrUnknownStaff], [ErrStaffExists], consensus
// errors.
func (acc *Access) ChangeStaff(ctx context.Context, c StaffChange) (Staff, error) {
	a := serviceOf(acc)
	for conflicts := 0; ; conflicts++ { // a write whose result was lost can conflict with itself
		switch p, err := a.tryStaffChange(ctx, c); {
		case err == nil:
			return describeStaff(p), a.revokeStaffInGroups(ctx, p)
		case !errors.Is(err, directory.ErrConflict):
			return Staff{}, replicas.AfterSteps(conflicts, err)
		}
	}
}

// tryStaffChange reads a person, applies the change and writes the result. It returns directory.ErrConflict if another change came
// between its read and its write.
func (a *service) tryStaffChange(ctx context.Context, c StaffChange) (*directory.Staff, error) {
	x, err := a.latestStaff(ctx)
	was := x.byID(c.StaffID)
	if was == nil {
		return nil, cmp.Or(err, ErrUnknownStaff)
	}
	p := &directory.Staff{
		ID: was.ID, Created: was.Created, Revision: was.Revision + 1, Email: *cmp.Or(c.Email, &was.Email), Name: *cmp.Or(c.Name, &was.Name),
		Role: *cmp.Or((*string)(c.Role), &was.Role), Venues: *cmp.Or(c.Venues, &was.Venues),
	}
	if err := normalizeStaff(p); err != nil || slices.Equal(staffFields(p), staffFields(was)) {
		return was, err
	}
	if err := input.CheckRecipient("email", p.Email); err != nil && p.Email != was.Email {
		return was, err
	}
	_, err = a.propose(ctx, &directory.PutStaff{Staff: *p, Replaces: was.Revision})
	return p, err
}

// RemoveStaff removes a person. It ends their sessions and unused links, and those that they have made as an admin, with the
// guarantee of [Access.Revoke]. Retry it after a consensus error. [ErrUnknownStaff] means that no session is left to end.
func (acc *Access) RemoveStaff(ctx context.Context, staffID string) error {
	a := serviceOf(acc)
	x, err := a.latestStaff(ctx)
	if x.byID(staffID) != nil {
		_, err = a.propose(ctx, &directory.RemoveStaff{ID: staffID})
	} else if !x.hasSessions(staffID) {
		err = cmp.Or(err, ErrUnknownStaff)
	}
	if err != nil {
		return err
	}
	return a.revokeStaffInGroups(ctx, &directory.Staff{ID: staffID})
}

// revokeStaffInGroups finishes a change that the directory has applied. It spares the sessions that the person has started since.
func (a *service) revokeStaffInGroups(ctx context.Context, p *directory.Staff) error {
	return replicas.AfterSteps(1, a.revokeSessionsInGroups(ctx, func(s *directory.Session) bool { return p.Owns(s) && s.Revoked != 0 }))
}
