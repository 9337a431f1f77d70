package directory

import (
	"crypto/sha256"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// This file has what changes in the directory when a cluster is restored from a backup. Each restore begins a new era.
//
// Three values of an event depend on the era. Its epoch is the scope of its version numbers: versions from different epochs cannot
// be compared. Its secret is a random value that the event gets when it is created. Its fencing tokens are numbers that increase
// with each granted hold, and so expose a stale holder.

// Era distinguishes a restored cluster from the one that was backed up. The old cluster may have created an event and sold its seats
// after the backup was made. If that event is created again in the restored cluster, by the same request, the two must not be
// confused. So Era gives the new one another epoch, another secret and higher fencing tokens.
type Era struct {
	Salt [16]byte // mixed into the epochs and secrets of later events
	Base uint64   // fencing tokens of later events begin above it; 0: never restored
	// BackupID is the name under which the cluster owns the location of its continuous backup; zero until it first has one. A
	// restore clears it, because the restored cluster has another history from then on. Snapshots store it as a SetBackupID command.
	BackupID ID128
	// Ancestry says which clusters this one replaces, or is a copy of. Snapshots store it as a SetAncestry command.
	Ancestry Ancestry
	// Isolated marks a copy that contacts nobody. Snapshots store it, with Provisional, as an Isolate command.
	Isolated bool
	// Provisional says that a later restore may end the isolation. Otherwise all later restores keep it.
	Provisional bool
}

// SetBackupID sets Era.BackupID, unless that is set already.
type SetBackupID struct{ ID ID128 }

var opSetBackupID = opcode.Define[SetBackupID](opcode.Op{Number: 116, Since: shard.RecoveryVersion})

func (*SetBackupID) Op() *opcode.Op { return opSetBackupID }

// Fields encodes the command for the log, or decodes it, depending on f.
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

// This op (a type number of the log) occurs only in snapshots, which store the directory as a list of commands.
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

// provisionalIsolationVersion is the first cluster version whose snapshots can have Era.Provisional.
const provisionalIsolationVersion = 19

// Isolate sets Era.Isolated and Era.Provisional.
type Isolate struct{ Provisional bool }

var (
	opIsolate              = opcode.Define[Isolate](opcode.Op{Number: 207, Since: 18, SnapshotOnly: true})
	opIsolateProvisionally = opcode.Define[Isolate](opcode.Op{Number: 197, Since: provisionalIsolationVersion, SnapshotOnly: true})
)

func (c *Isolate) Op() *opcode.Op {
	if c.Provisional {
		return opIsolateProvisionally
	}
	return opIsolate
}

// Fields has nothing to encode: the op tells Provisional.
func (c *Isolate) Fields(f *fields.Fields) {
	c.Provisional = f.Variant() == opIsolateProvisionally.Number
}

// IsIsolated returns Era.Isolated.
func (d *Directory) IsIsolated() bool { return d.era.Isolated }

// IsProvisional returns Era.Provisional.
func (d *Directory) IsProvisional() bool { return d.era.Provisional }

// Isolate applies c, for a snapshot or a restore. It raises the cluster version to the one that can read the snapshot.
func (d *Directory) Isolate(c Isolate) {
	d.era.Isolated = true
	d.era.Provisional = c.Provisional
	d.nodes.Version = max(d.nodes.Version, c.Op().Since)
}

// EndIsolation undoes Isolate, for a restore.
func (d *Directory) EndIsolation() {
	d.era.Isolated = false
	d.era.Provisional = false
}

// Names returns the values that identify this cluster: its public cluster ID, and secrets that only its own data contains.
// Restored changes all of them.
func (d *Directory) Names() (n ClusterNames) {
	if !d.nodes.Cluster.IsZero() {
		n.Clusters = append(n.Clusters, d.nodes.Cluster)
	}
	if !d.era.BackupID.IsZero() {
		n.Secrets = append(n.Secrets, d.era.BackupID)
	}
	if d.era.Base != 0 { // the cluster was restored
		n.Secrets = append(n.Secrets, d.era.Salt)
	} else if len(d.events) > 0 { // the first event identifies data that has no backup ID
		n.Secrets = append(n.Secrets, d.events[0].Nonce)
	}
	return n
}

// Restored begins a new era, and forgets the old cluster's nodes. It also forgets all sessions, since some may have been ended
// after the backup. seed determines the new salt, and at is the time of the restore.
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
	d.erasures.purged = nil // the old nodes' reports on what they have erased from their files
	return nil
}

// CreationOf returns the command that creates an event in its Raft group. p is the event's placement, the directory's record of its
// creation. After a restore, the era's salt is mixed into its epoch and secret. p itself keeps the epoch of the original request.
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

// UniqueEpoch returns the epoch that c's event gets from cluster version 16 on. c.Epoch is derived from the idempotency key, so an
// earlier event with the same id may have had it. Mixing in the random secret makes it unique.
func UniqueEpoch(c *shard.CreateEvent) [16]byte {
	h := sha256.Sum256(slices.Concat([]byte("unique epoch\x00"), c.Secret[:], c.Epoch[:]))
	return [16]byte(h[:])
}

// CreatedFrom reports whether the event e, read from its Raft group, was created from the placement p. It compares e's epoch with
// the four that p can lead to: with or without the salt of a restore, and with or without UniqueEpoch.
//
// A restore gives every existing event a new epoch, which cannot be computed from p. So CreatedFrom returns true, without a check,
// for an event that has been through a restore.
func (d *Directory) CreatedFrom(p *Placement, e inventory.Head) bool {
	c := d.CreationOf(p)
	if wasRestored := len(e.Eras()) > 1; wasRestored {
		return true
	}
	possibleEpochs := [][16]byte{p.Create.Epoch, c.Epoch, UniqueEpoch(&p.Create), UniqueEpoch(&c)}
	return slices.Contains(possibleEpochs, e.Epoch())
}

// HasSecretOf reports whether the event e was created from the placement p, judging by its secret. Two events never have the same
// secret, even if they have the same id. The result is wrongly false for an event that was created between two restores, because its
// secret was made with an earlier salt.
func (d *Directory) HasSecretOf(p *Placement, e inventory.Head) bool {
	return e.Secret() == p.Create.Secret || e.Secret() == d.CreationOf(p).Secret
}
