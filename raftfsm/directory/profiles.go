package directory

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The limits of profiles.
const (
	MaxProfiles       = 5_000
	MaxProfileDetails = 8 << 10  // bytes
	MaxLogo           = 60 << 10 // bytes
)

// Profile is how a venue presents itself to buyers. The directory interprets neither Details nor Logo. A Profile is replaced,
// never changed.
type Profile struct {
	Venue   string
	Details string // JSON
	Logo    string // a picture's file
}

// Sum identifies the profile's content.
func (p *Profile) Sum() [sha256.Size]byte { return sha256.Sum256([]byte(p.Details + "\x00" + p.Logo)) }

// Profiles returns all profiles, sorted by venue. The caller must not change them.
func (d *Directory) Profiles() []*Profile { return d.profiles }

// Profile returns a venue's profile, which may be empty.
func (d *Directory) Profile(venue string) Profile {
	if at, known := d.findProfile(venue); known {
		return *d.profiles[at]
	}
	return Profile{Venue: venue}
}

func (d *Directory) findProfile(venue string) (at int, known bool) {
	return slices.BinarySearchFunc(d.profiles, venue, func(p *Profile, venue string) int { return strings.Compare(p.Venue, venue) })
}

// SetProfile replaces the details of a profile, its logo, or both. It is idempotent.
type SetProfile struct {
	Profile
	SetDetails, SetLogo bool
	// If, unless zero, is the Sum that the profile must have, if the command changes it. Otherwise the error is ErrConflict.
	If [sha256.Size]byte
}

var (
	opSetProfile   = opcode.Define[SetProfile](opcode.Op{Number: 214, Since: shard.GuestVersion})
	opSetProfileIf = opcode.Define[SetProfile](opcode.Op{Number: 129, Since: shard.StampVersion})
)

func (c *SetProfile) isConditional() bool { return c.If != [sha256.Size]byte{} }

func (c *SetProfile) Op() *opcode.Op {
	if c.isConditional() {
		return opSetProfileIf
	}
	return opSetProfile
}

// Fields encodes or decodes the command.
func (c *SetProfile) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.Venue, MaxKeyText)
	fields.Blob(f, fields.Len16, &c.Details, MaxProfileDetails)
	fields.Blob(f, fields.Len16, &c.Logo, MaxLogo)
	f.Flags(&c.SetDetails, &c.SetLogo)
	if f.Variant() == opSetProfileIf.Number {
		f.Array(c.If[:])
		f.Require(c.isConditional(), "the sum is zero")
	}
}

func (c *SetProfile) apply(d *Directory, _ int64, out *shard.Result) {
	old := d.Profile(c.Venue)
	p := old
	if c.SetDetails {
		p.Details = c.Details
	}
	if c.SetLogo {
		p.Logo = c.Logo
	}
	if c.isConditional() && p != old && old.Sum() != c.If {
		out.Err = ErrConflict
		return
	}

	// A snapshot in progress may still read the old list.
	all := slices.Clone(d.profiles)
	at, known := d.findProfile(c.Venue)
	if known {
		all = slices.Delete(all, at, at+1)
	}
	if p.Details != "" || p.Logo != "" {
		all = slices.Insert(all, at, &p)
	}
	if c.Venue == "" || len(all) > MaxProfiles {
		out.Err = inventory.ErrBadRequest
		return
	}
	d.profiles = all
}
