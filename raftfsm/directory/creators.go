package directory

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// A key, a member of staff, a sign-in link or a webhook gives somebody access, and outlasts the credential with which it was
// created. The directory records who has created each, so that a revocation can find what would survive it. Whoever redirects one,
// or gets its new secret, counts as a creator too. Each is named by the apikey.ID of its id, as callers are in the log.

// CreatorsVersion is the cluster version from which creators are recorded.
const CreatorsVersion = 20

// Creation says that Creator, which is a key, a session or a member of staff, has created Made.
type Creation struct{ Creator, Made apikey.ID }

// ApplyFor is Apply for the command of a key or a session. caller is 0 if there is none.
func (d *Directory) ApplyFor(caller apikey.ID, now int64, c opcode.Command, out *shard.Result) bool {
	if caller == 0 || d.ClusterVersion() < CreatorsVersion {
		return d.Apply(now, c, out)
	}
	if origins, ok := c.(*SetOrigins); ok && !d.mayList(caller, origins) {
		out.Reset(now)
		out.Err = ErrConflict
		return true
	}

	made := d.accessGivenBy(c)
	applies := d.Apply(now, c, out)
	if made != 0 && out.Err == nil {
		d.noteCreation(caller, made)
	}
	return applies
}

// accessGivenBy returns what c would create or redirect, or 0.
func (d *Directory) accessGivenBy(c opcode.Command) apikey.ID {
	switch c := c.(type) {
	case *PutKey:
		return apikey.Of(c.ID)
	case *PutSession:
		if c.Link {
			return apikey.Of(c.ID)
		}
	case *PutStaff:
		if at := d.findStaff(c.ID); at < 0 || !d.staff[at].hasAccessOf(&c.Staff) {
			return apikey.Of(c.ID)
		}
	case *EndAccess:
		return d.accessGivenBy(c.Plain())
	case *PutWebhook:
		if old := d.integrations.Webhook(c.Venue, c.ID); old == nil || !old.hasAccessOf(&c.Webhook) {
			return webhookID(c.ID)
		}
	}
	return 0
}

func webhookID(id [10]byte) apikey.ID { return apikey.Of(string(id[:])) }

// credential is a caller as the directory knows it. It is zero for one whom an application has authenticated.
type credential struct {
	ids    []apikey.ID // its own and, for a session, those of the key and the member of staff behind it
	venues []string
}

func (d *Directory) credential(caller apikey.ID) credential {
	for _, k := range d.ring.keys {
		if apikey.Of(k.ID) == caller {
			return credential{[]apikey.ID{caller}, k.Venues}
		}
	}
	for _, s := range d.sessions.all {
		if apikey.Of(s.ID) == caller {
			return credential{append(s.owners(), caller), s.Venues}
		}
	}
	return credential{}
}

// owners returns the key and the member of staff with whom the session ends.
func (s *Session) owners() (ids []apikey.ID) {
	if s.KeyID != "" {
		ids = append(ids, apikey.Of(s.KeyID))
	}
	if s.Link && s.Subject != "" {
		ids = append(ids, apikey.Of(s.Subject))
	}
	return ids
}

// pruneEvery is how many creations are recorded between two prunings.
const pruneEvery = 256

func (d *Directory) noteCreation(caller, made apikey.ID) {
	before := len(d.creations)
	for _, creator := range d.credential(caller).ids {
		if c := (Creation{creator, made}); creator != made && !slices.Contains(d.creations, c) {
			d.creations = append(d.creations, c)
		}
	}
	if before/pruneEvery != len(d.creations)/pruneEvery {
		d.pruneCreations()
	}
}

// pruneCreations drops what the directory has forgotten, such as old sessions. What those have made passes to their own creators.
func (d *Directory) pruneCreations() {
	known := d.knownIDs()
	creators := make(map[apikey.ID][]apikey.ID)
	for _, c := range d.creations {
		creators[c.Made] = append(creators[c.Made], c.Creator)
	}

	var kept []Creation
	seen := make(map[Creation]bool)
	for _, first := range d.creations {
		if !known[first.Made] {
			continue
		}
		for pending := []apikey.ID{first.Creator}; len(pending) > 0; pending = pending[1:] {
			c := Creation{pending[0], first.Made}
			switch {
			case seen[c]:
			case known[c.Creator]:
				kept = append(kept, c)
			default:
				pending = append(pending, creators[c.Creator]...)
			}
			seen[c] = true
		}
	}
	d.creations = kept
}

// knownIDs includes revoked keys and former staff, since what they have made can still be revoked.
func (d *Directory) knownIDs() map[apikey.ID]bool {
	known := make(map[apikey.ID]bool)
	for _, k := range d.ring.keys {
		known[apikey.Of(k.ID)] = true
	}
	for _, s := range d.sessions.all {
		known[apikey.Of(s.ID)] = true
	}
	for _, p := range d.staff {
		known[apikey.Of(p.ID)] = true
	}
	for _, id := range d.formerStaff {
		known[apikey.Of(id)] = true
	}
	for _, w := range d.integrations.Webhooks {
		known[webhookID(w.ID)] = true
	}
	return known
}

// forgetCreatorsOf is for a webhook, whose id an idempotency key can bring back.
func (d *Directory) forgetCreatorsOf(made apikey.ID) {
	d.creations = slices.DeleteFunc(slices.Clone(d.creations), func(c Creation) bool { return c.Made == made })
}

// MaxCreations is how many a PutCreations holds.
const MaxCreations = 4096

// PutCreations appends creations, for a snapshot.
type PutCreations struct{ List []Creation }

var opPutCreations = opcode.Define[PutCreations](opcode.Op{Number: 218, Since: CreatorsVersion, SnapshotOnly: true})

func (*PutCreations) Op() *opcode.Op { return opPutCreations }

func (c *PutCreations) Fields(f *fields.Fields) {
	fields.FixedList(f, fields.Len16, &c.List, MaxCreations, func(f *fields.Fields, c *Creation) {
		fields.Fixed64(f, &c.Creator)
		fields.Fixed64(f, &c.Made)
	})
}

// RestoreCreations adds creations from a snapshot.
func (d *Directory) RestoreCreations(c *PutCreations) { d.creations = append(d.creations, c.List...) }
