package directory

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// ErrHasDependents means that a revocation would leave Dependents, and does not say what is to become of them.
var ErrHasDependents = errors.New("usher: it has created access that would outlast it")

// Dependents are what a key, a session or a member of staff has created, directly or through others, and what would still work
// after its revocation.
type Dependents struct {
	Keys     []*Key
	Staff    []*Staff
	Sessions []*Session // but none that end anyway with a key or a member of staff
	Webhooks []*Webhook
}

// Len returns the number of dependents.
func (x Dependents) Len() int { return len(x.Keys) + len(x.Staff) + len(x.Sessions) + len(x.Webhooks) }

// DependentsOf leaves out the caller, with all that was created only through it, so that a replacement key can revoke the key
// that has created it.
func (d *Directory) DependentsOf(id string, caller apikey.ID) (x Dependents) {
	root := apikey.Of(id)
	ending := d.descendants(root, d.credential(caller).ids)
	depends := func(made apikey.ID) bool { return ending[made] && made != root }

	for _, k := range d.ring.keys {
		expired := k.Expires > 0 && k.Expires <= d.time
		if depends(apikey.Of(k.ID)) && k.Revoked == 0 && !expired {
			x.Keys = append(x.Keys, k)
		}
	}
	for _, p := range d.staff {
		if depends(apikey.Of(p.ID)) {
			x.Staff = append(x.Staff, p)
		}
	}
	for _, s := range d.sessions.all {
		if !depends(apikey.Of(s.ID)) || s.Revoked != 0 || s.Expires <= d.time {
			continue
		}
		if endsAnyway := slices.ContainsFunc(s.owners(), func(owner apikey.ID) bool { return ending[owner] }); !endsAnyway {
			x.Sessions = append(x.Sessions, s)
		}
	}
	for _, w := range d.integrations.Webhooks {
		if depends(webhookID(w.ID)) {
			x.Webhooks = append(x.Webhooks, w)
		}
	}
	return x
}

// descendants returns root and all that it has made, also through what has ended since, but not through spared.
func (d *Directory) descendants(root apikey.ID, spared []apikey.ID) map[apikey.ID]bool {
	madeBy := make(map[apikey.ID][]apikey.ID)
	for _, c := range d.creations {
		madeBy[c.Creator] = append(madeBy[c.Creator], c.Made)
	}
	found := map[apikey.ID]bool{root: true}
	for pending := []apikey.ID{root}; len(pending) > 0; pending = pending[1:] {
		for _, made := range madeBy[pending[0]] {
			if !found[made] && !slices.Contains(spared, made) {
				found[made] = true
				pending = append(pending, made)
			}
		}
	}
	return found
}

// CredentialKind says what an EndAccess revokes.
type CredentialKind uint8

// The kinds of credentials.
const (
	OfKey CredentialKind = iota
	OfSession
	OfStaff
	OfChangedStaff // the member stays, with less access
)

// EndAccess is RevokeKey, RevokeSession, RemoveStaff or PutStaff, which leave the dependents alone, for a caller who has not chosen that. The
// log decides, so that nothing can be created between the check and the revocation. It is safe to retry. Errors: ErrHasDependents,
// and those of the plain command.
type EndAccess struct {
	Kind    CredentialKind
	ID      string
	Cascade bool      // revoke the dependents too; otherwise there must be none
	Caller  apikey.ID // see DependentsOf
	Change  PutStaff  // only for OfChangedStaff
}

var opEndAccess = opcode.Define[EndAccess](opcode.Op{Number: 219, Since: CreatorsVersion})

func (*EndAccess) Op() *opcode.Op { return opEndAccess }

// Fields encodes or decodes the command.
func (c *EndAccess) Fields(f *fields.Fields) {
	fields.Fixed8(f, &c.Kind)
	f.Require(c.Kind <= OfChangedStaff, "the kind of credential is unknown")
	fields.Blob(f, fields.Len8, &c.ID, MaxKeyText)
	f.Flags(&c.Cascade)
	fields.Fixed64(f, &c.Caller)
	if c.Kind == OfChangedStaff {
		c.Change.Fields(f)
	}
}

// Plain returns the command that leaves the dependents alone.
func (c *EndAccess) Plain() Command {
	switch c.Kind {
	case OfKey:
		return &RevokeKey{ID: c.ID}
	case OfSession:
		return &RevokeSession{ID: c.ID}
	case OfChangedStaff:
		return &c.Change
	}
	return &RemoveStaff{ID: c.ID}
}

func (c *EndAccess) apply(d *Directory, now int64, out *shard.Result) {
	dependents := d.DependentsOf(c.ID, c.Caller)
	if dependents.Len() > 0 && !c.Cascade {
		out.Err = ErrHasDependents
		return
	}
	c.Plain().apply(d, now, out)
	if out.Err != nil {
		return
	}
	if c.Kind == OfChangedStaff { // dependents leaves out the links that end with the member's sessions
		d.sessions.revoke(now, c.Change.Owns)
	}

	// All dependents exist, so none of these commands fails.
	var ignored shard.Result
	for _, k := range dependents.Keys {
		(&RevokeKey{ID: k.ID}).apply(d, now, &ignored)
	}
	for _, p := range dependents.Staff {
		(&RemoveStaff{ID: p.ID}).apply(d, now, &ignored)
	}
	for _, s := range dependents.Sessions {
		(&RevokeSession{ID: s.ID}).apply(d, now, &ignored)
	}
	for _, w := range dependents.Webhooks {
		(&DeleteWebhook{ID: w.ID, Venue: w.Venue}).apply(d, now, &ignored)
	}
}
