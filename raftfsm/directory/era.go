package directory

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Era distinguishes a restored cluster from the one that was backed up. The old cluster may have created an event and sold its
// seats after the backup. If the same request creates that event again, Era gives it another epoch, another secret and higher
// fencing tokens.
type Era struct {
	Salt [16]byte // mixed into the epochs and secrets of later events
	Base uint64   // fencing tokens of later events begin above it; 0: never restored
	// BackupID is the name under which the cluster owns its continuous backup's location, or zero. A restore clears it, because
	// the history then diverges. Snapshots store it as a SetBackupID.
	BackupID ID128
	// Ancestry is stored in snapshots as a SetAncestry.
	Ancestry Ancestry
	// Isolated marks a copy that contacts nobody. Snapshots store it as an Isolate.
	Isolated bool
	// Provisional says that a later restore may end the isolation.
	Provisional bool
	// CopiedAt is the directory's time in the data from which a provisional copy was made, in unix ms; 0 if an earlier release has
	// made it. What the original has decided since must be repeated when the copy goes live.
	CopiedAt int64
}

// SetBackupID sets Era.BackupID, unless that is set already.
type SetBackupID struct{ ID ID128 }

var opSetBackupID = opcode.Define[SetBackupID](opcode.Op{Number: 116, Since: shard.RecoveryVersion})

func (*SetBackupID) Op() *opcode.Op { return opSetBackupID }

// Fields encodes or decodes the command.
func (c *SetBackupID) Fields(f *fields.Fields) { f.Array(c.ID[:]) }

func (c *SetBackupID) apply(d *Directory, _ int64, _ *shard.Result) {
	if d.era.BackupID.IsZero() {
		d.era.BackupID = c.ID
	}
}

// BackupID returns Era.BackupID.
func (d *Directory) BackupID() ID128 { return d.era.BackupID }

// SetAncestry sets Era.Ancestry.
type SetAncestry Ancestry

var opSetAncestry = opcode.Define[SetAncestry](opcode.Op{Number: 205, Since: shard.LineageVersion, SnapshotOnly: true})

func (*SetAncestry) Op() *opcode.Op { return opSetAncestry }

func (c *SetAncestry) Fields(f *fields.Fields) {
	for _, names := range []*[][16]byte{&c.Replaced.Clusters, &c.Replaced.Secrets, &c.CopyOf} {
		fields.FixedList(f, fields.Len8, names, MaxAncestors, func(f *fields.Fields, name *[16]byte) { f.Array(name[:]) })
	}
	fields.Fixed64(f, &c.At)
}

// Ancestry returns Era.Ancestry.
func (d *Directory) Ancestry() Ancestry { return d.era.Ancestry }

// RestoreAncestry sets Era.Ancestry, for a snapshot or a restore.
func (d *Directory) RestoreAncestry(a Ancestry) { d.era.Ancestry = a }

const (
	provisionalIsolationVersion = 19
	copiedAtVersion             = 20
)

// Isolate sets Era.Isolated, Era.Provisional and Era.CopiedAt.
type Isolate struct {
	Provisional bool
	CopiedAt    int64 // only with Provisional
}

var (
	opIsolate              = opcode.Define[Isolate](opcode.Op{Number: 207, Since: 18, SnapshotOnly: true})
	opIsolateProvisionally = opcode.Define[Isolate](opcode.Op{Number: 197, Since: provisionalIsolationVersion, SnapshotOnly: true})
	opIsolateCopy          = opcode.Define[Isolate](opcode.Op{Number: 198, Since: copiedAtVersion, SnapshotOnly: true})
)

func (c *Isolate) Op() *opcode.Op {
	switch {
	case c.CopiedAt != 0:
		return opIsolateCopy
	case c.Provisional:
		return opIsolateProvisionally
	}
	return opIsolate
}

// Fields encodes or decodes the command. The op tells Provisional.
func (c *Isolate) Fields(f *fields.Fields) {
	c.Provisional = f.Variant() != opIsolate.Number
	if f.Variant() == opIsolateCopy.Number {
		fields.Fixed64(f, &c.CopiedAt)
	}
}

// LiveUntil returns the time up to which the state is that of a live cluster, in unix ms: Era.CopiedAt, or else Now.
func (d *Directory) LiveUntil() int64 { return cmp.Or(d.era.CopiedAt, d.Now()) }

// IsIsolated returns Era.Isolated.
func (d *Directory) IsIsolated() bool { return d.era.Isolated }

// IsProvisional returns Era.Provisional.
func (d *Directory) IsProvisional() bool { return d.era.Provisional }

// Isolate applies c, for a snapshot or a restore. It raises the cluster version to the one that can read the snapshot.
func (d *Directory) Isolate(c Isolate) {
	d.era.Isolated = true
	d.era.Provisional = c.Provisional
	d.era.CopiedAt = c.CopiedAt
	d.nodes.Version = max(d.nodes.Version, c.Op().Since)
}

// EndIsolation undoes Isolate, for a restore.
func (d *Directory) EndIsolation() {
	d.era.Isolated = false
	d.era.Provisional = false
	d.era.CopiedAt = 0
}

// Names returns the values that identify this cluster. Restored changes all of them.
func (d *Directory) Names() (n ClusterNames) {
	if !d.nodes.Cluster.IsZero() {
		n.Clusters = append(n.Clusters, d.nodes.Cluster)
	}
	if !d.era.BackupID.IsZero() {
		n.Secrets = append(n.Secrets, d.era.BackupID)
	}
	if d.era.Base != 0 {
		n.Secrets = append(n.Secrets, d.era.Salt)
	} else if len(d.events) > 0 { // the first event identifies data that has no backup ID
		n.Secrets = append(n.Secrets, d.events[0].Nonce)
	}
	return n
}

// Restored begins a new era at the time at, with a salt from seed. It forgets the old nodes, and all sessions, since some may
// have been ended after the backup. The ancestry and the isolation must be those of the new cluster.
func (d *Directory) Restored(seed [32]byte, at int64) error {
	base, err := inventory.NextTokenBase(d.era.Base, at)
	if err != nil {
		return err
	}
	h := sha256.Sum256(append(append([]byte("directory\x00"), seed[:]...), d.era.Salt[:]...))
	d.era.Base = base
	d.era.BackupID = ID128{}
	copy(d.era.Salt[:], h[:])
	d.forgetCluster()
	d.sessions = sessions{}
	d.erasures.purged = nil
	d.separateGuestSecret(seed, at)
	return nil
}

// CreationOf returns the command that creates an event in its group. After a restore, the era's salt is mixed into the epoch and
// the secret. p keeps the epoch of the original request.
func (d *Directory) CreationOf(p *Placement) shard.CreateEvent {
	create := p.Create
	if d.era.Base == 0 {
		return create
	}
	create.TokenBase = max(create.TokenBase, d.era.Base)
	epoch := sha256.Sum256(append(append([]byte("epoch\x00"), d.era.Salt[:]...), create.Epoch[:]...))
	copy(create.Epoch[:], epoch[:])
	create.Secret = sha256.Sum256(append(append([]byte("secret\x00"), d.era.Salt[:]...), create.Secret[:]...))
	return create
}

// UniqueEpoch returns the epoch that c's event gets from cluster version 16 on. c.Epoch follows from the idempotency key, so an
// earlier event with the same id may have had it.
func UniqueEpoch(c *shard.CreateEvent) [16]byte {
	h := sha256.Sum256(slices.Concat([]byte("unique epoch\x00"), c.Secret[:], c.Epoch[:]))
	return [16]byte(h[:])
}

// CreatedFrom reports whether the event e was created from p, judging by its epoch. It is true for any event that has been
// through a restore, whose new epoch cannot be computed from p.
func (d *Directory) CreatedFrom(p *Placement, e inventory.Head) bool {
	c := d.CreationOf(p)
	if wasRestored := len(e.Eras()) > 1; wasRestored {
		return true
	}
	possibleEpochs := [][16]byte{p.Create.Epoch, c.Epoch, UniqueEpoch(&p.Create), UniqueEpoch(&c)}
	return slices.Contains(possibleEpochs, e.Epoch())
}

// HasSecretOf reports whether the event e was created from p, judging by its unique secret. It is wrongly false for an event that
// was created between two restores, with an earlier salt.
func (d *Directory) HasSecretOf(p *Placement, e inventory.Head) bool {
	return e.Secret() == p.Create.Secret || e.Secret() == d.CreationOf(p).Secret
}
