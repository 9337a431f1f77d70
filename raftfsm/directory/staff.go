package directory

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// MaxStaff is how many people the staff list can have.
const MaxStaff = 5_000

// The errors of commands about staff.
var (
	ErrUnknownStaff = errors.New("usher: no such member of staff")
	ErrStaffExists  = errors.New("usher: another member of staff has this address")
	ErrTooManyStaff = fmt.Errorf("usher: the staff list may have %d people: remove one first", MaxStaff)
)

// Staff is a person who may ask for sign-in links. Their sessions have ID as their Subject. It is replaced, never changed.
type Staff struct {
	ID       string
	Email    string // in lower case
	Name     string
	Role     string
	Venues   []string
	Created  int64  // unix ms
	Revision uint32 // from 1
}

// Owns reports whether s is one of the person's sign-in links, or began as one.
func (p *Staff) Owns(s *Session) bool { return s.Link && s.Subject == p.ID }

// hasAccessOf reports whether the same mailbox gets the same permissions.
func (p *Staff) hasAccessOf(other *Staff) bool {
	return p.Email == other.Email && p.Role == other.Role && slices.Equal(p.Venues, other.Venues)
}

// Staff returns the staff list, in order of creation. The caller must not change it.
func (d *Directory) Staff() []*Staff { return d.staff }

// FormerStaff returns the ids of removed members of staff, whom neither a late retry nor a restore may bring back. The caller must
// not change the slice.
func (d *Directory) FormerStaff() []string { return d.formerStaff }

// IsFormerCreator reports whether a removed member of staff has created any access.
func (d *Directory) IsFormerCreator(staffID string) bool {
	creator := apikey.Of(staffID)
	return slices.Contains(d.formerStaff, staffID) && slices.ContainsFunc(d.creations, func(c Creation) bool { return c.Creator == creator })
}

func (d *Directory) findStaff(id string) int {
	return slices.IndexFunc(d.staff, func(p *Staff) bool { return p.ID == id })
}

// PutStaff adds or replaces a member of staff. A new address, role or list of venues revokes their sessions.
type PutStaff struct {
	Staff
	Replaces uint32 // the Revision that the member must have; 0: they must be new
}

var opPutStaff = opcode.Define[PutStaff](opcode.Op{Number: 215, Since: shard.GuestVersion})

func (*PutStaff) Op() *opcode.Op { return opPutStaff }

// Fields encodes or decodes the command.
func (c *PutStaff) Fields(f *fields.Fields) {
	for _, text := range []*string{&c.ID, &c.Name, &c.Role} {
		fields.Blob(f, fields.Len8, text, MaxKeyText)
	}
	fields.Blob(f, fields.Len8, &c.Email, math.MaxUint8)
	nameFields(f, &c.Venues)
	f.Limit(len(c.Venues) <= MaxKeyVenues)
	fields.Fixed64(f, &c.Created)
	fields.Fixed32(f, &c.Revision)
	fields.Fixed32(f, &c.Replaces)
}

// apply returns ErrConflict unless the record has the revision c.Replaces, even for a retry.
func (c *PutStaff) apply(d *Directory, now int64, out *shard.Result) {
	at := d.findStaff(c.ID)
	isNew := at < 0
	lacksField := c.ID == "" || c.Email == "" || c.Name == "" || c.Role == ""
	switch {
	case lacksField, c.Revision <= c.Replaces:
		out.Err = inventory.ErrBadRequest
	case isNew && c.Replaces != 0:
		out.Err = ErrUnknownStaff
	case isNew && slices.Contains(d.formerStaff, c.ID):
		out.Err = ErrUnknownStaff
	case !isNew && d.staff[at].Revision != c.Replaces:
		out.Err = ErrConflict
	case slices.ContainsFunc(d.staff, func(p *Staff) bool { return p.Email == c.Email && p.ID != c.ID }):
		out.Err = ErrStaffExists
	case isNew && len(d.staff) >= MaxStaff:
		out.Err = ErrTooManyStaff
	case isNew:
		d.staff = append(d.staff, new(c.Staff))
	default:
		if was := d.staff[at]; !was.hasAccessOf(&c.Staff) {
			d.sessions.revoke(now, was.Owns)
		}
		d.staff = slices.Clone(d.staff)
		d.staff[at] = new(c.Staff)
	}
}

// RemoveStaff removes a member of staff, and revokes their sessions and links. It is idempotent.
type RemoveStaff struct{ ID string }

var opRemoveStaff = opcode.Define[RemoveStaff](opcode.Op{Number: 216, Since: shard.GuestVersion})

func (*RemoveStaff) Op() *opcode.Op            { return opRemoveStaff }
func (c *RemoveStaff) Fields(f *fields.Fields) { fields.Blob(f, fields.Len8, &c.ID, MaxKeyText) }

func (c *RemoveStaff) apply(d *Directory, now int64, _ *shard.Result) {
	if !slices.Contains(d.formerStaff, c.ID) {
		d.formerStaff = append(d.formerStaff[max(len(d.formerStaff)-MaxStaff+1, 0):], c.ID)
	}
	if at := d.findStaff(c.ID); at >= 0 {
		d.sessions.revoke(now, d.staff[at].Owns)
		d.staff = slices.Concat(d.staff[:at], d.staff[at+1:])
	}
}

// PutStaffLink adds a one-time sign-in link for a member of staff. Errors: ErrUnknownStaff if the member was removed or changed
// meanwhile, ErrTooManySessions.
type PutStaffLink struct {
	Session  Session
	Revision uint32 // of the member, when the link was made
}

var opPutStaffLink = opcode.Define[PutStaffLink](opcode.Op{Number: 217, Since: shard.GuestVersion})

func (*PutStaffLink) Op() *opcode.Op { return opPutStaffLink }

func (c *PutStaffLink) Fields(f *fields.Fields) {
	(*PutSession)(&c.Session).Fields(f)
	fields.Fixed32(f, &c.Revision)
}

// apply refuses a link once there are MaxOwnSessions sessions, because anybody can ask for a staff link. The rest is reserved for
// the links that admins make.
func (c *PutStaffLink) apply(d *Directory, now int64, out *shard.Result) {
	if at := d.findStaff(c.Session.Subject); at < 0 || d.staff[at].Revision != c.Revision || !c.Session.Link {
		out.Err = ErrUnknownStaff
		return
	}
	d.sessions.forget(min(now, c.Session.Created))
	if len(d.sessions.all) >= MaxOwnSessions && d.Session(c.Session.ID) == nil {
		out.Err = ErrTooManySessions
		return
	}
	(*PutSession)(&c.Session).apply(d, now, out)
}
