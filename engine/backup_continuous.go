package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/raftfsm/backup/continuous"
)

// ContinuousBackup configures a backup that follows every change: see Config.Backup. [RestoreFrom] restores it to any moment of the
// retention time. All nodes of a cluster need the same settings. One of them at a time, the shipper, uploads the changes.
//
// Sales never wait for the store. While it is slow or unreachable, up to about 70 MiB of changes wait in memory, and more in the
// log. If the log is compacted first, the backup starts again from new snapshots, and lacks the moments in between.
type ContinuousBackup struct {
	// Store is where the backup is kept. It must be empty, or have this cluster's backup. A restored cluster is another
	// cluster, and needs another location: see ErrBackupConflict.
	Store objectstore.Store
	// Encrypt, if not nil, encrypts all data before it goes to the store. Only log indexes, times and random names stay
	// readable. It is called from several goroutines at once, and must not change or keep plain.
	Encrypt func(plain []byte) ([]byte, error)
	// Plaintext allows a backup without Encrypt to a Store that is no [objectstore.Local]. Without it, such a store must already have an
	// unencrypted backup, or Start returns an *InvalidError. If the store is down then, the engine starts, and checks before it uploads.
	Plaintext bool
	// Retention is how far back any moment can be restored; 0 means 7 days.
	Retention time.Duration
	// SnapshotEvery is how often all groups are uploaded in full. Data leaves the store at most Retention +
	// SnapshotEvery after it has left the cluster. 0 means 6 h, or a quarter of Retention if that is less.
	SnapshotEvery time.Duration
	// Interval is the time between uploads while anything changes, at least 10 ms; 0 means 500 ms.
	Interval time.Duration
}

// filled returns a validated copy with defaults, or nil if b is nil.
func (b *ContinuousBackup) filled() (*ContinuousBackup, error) {
	if b == nil {
		return nil, nil
	}
	const minInterval = 10 * time.Millisecond
	filled := *b
	filled.Retention = cmp.Or(filled.Retention, 7*24*time.Hour)
	filled.Interval = cmp.Or(filled.Interval, 500*time.Millisecond)
	filled.SnapshotEvery = cmp.Or(filled.SnapshotEvery, max(min(6*time.Hour, filled.Retention/4), filled.Interval))

	switch {
	case filled.Store == nil:
		return nil, input.Invalid("Backup.Store", "is required")
	case filled.Interval < minInterval:
		return nil, input.Invalid("Backup.Interval", "%v is less than the minimum, %v", filled.Interval, minInterval)
	case filled.Retention < filled.Interval:
		return nil, input.Invalid("Backup.Retention", "%v is less than the interval between uploads, %v", filled.Retention, filled.Interval)
	case filled.SnapshotEvery < filled.Interval:
		return nil, input.Invalid("Backup.SnapshotEvery", "%v is less than the interval between uploads, %v", filled.SnapshotEvery, filled.Interval)
	}
	return &filled, nil
}

// plaintextCheckTimeout is how long a store that is down may delay a start.
const plaintextCheckTimeout = 5 * time.Second

// checkPlaintext refuses to begin an unencrypted backup in a remote store. undecided means that the store could not tell whether
// it already has one, so the shipper must ask again. b may be nil.
func (b *ContinuousBackup) checkPlaintext(ctx context.Context, g *guard.Guard) (undecided bool, _ error) {
	if b == nil || b.Encrypt != nil || b.Plaintext {
		return false, nil
	}
	if _, local := b.Store.(objectstore.Local); local {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, plaintextCheckTimeout)
	defer cancel()
	err := g.Run("Config.Backup", "List", func() error { return continuous.CheckPlaintext(ctx, b.Store) })
	if errors.Is(err, continuous.ErrPlaintext) {
		return false, input.Invalid("Backup.Encrypt", "is required for a remote location, or whoever can read the store has all bookings and signing keys")
	}
	return err != nil, nil
}

func (e *instance) openShipper() error {
	b := e.cfg.Backup
	if b == nil {
		return nil
	}
	e.shipper = continuous.New(continuous.Config{
		Store: b.Store, Encrypt: b.Encrypt, Retention: b.Retention, SnapshotEvery: b.SnapshotEvery, Interval: b.Interval,
		PlaintextIfPresent: e.plaintextUndecided,

		Node: e.node(), Alone: e.replicas.Alone(), Wall: e.cfg.Clock.Wall, Logger: e.cfg.Logger, Records: e.erasures.Records,
		Guard: func(method string, call func() error) error { return e.guard.Run("Config.Backup", method, call) },
	})
	if err := e.registered.Add(e.shipper.Collectors()...); err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}
	return nil
}

// Errors of continuous backups.
var (
	// ErrBackupConflict means that the store has the backup of another cluster, or of another history of this one, as
	// after a restore. The engine sells as usual, but writes nothing there.
	ErrBackupConflict = continuous.ErrConflict
	// ErrNoBackup means that a store has no complete backup, or none that is as old as the moment asked for.
	ErrNoBackup = continuous.ErrNoBackup
	// ErrBackupEncrypted means that BackupSource.Decrypt is nil or has the wrong key.
	ErrBackupEncrypted = continuous.ErrEncrypted
	// ErrBackupPartial is an ErrBadBackup that BackupSource.AllowPartial would accept.
	ErrBackupPartial = continuous.ErrPartial
)

// BackupStatus is the state of the continuous backup, as one node knows it.
type BackupStatus struct {
	Enabled bool `json:"enabled"` // Config.Backup is set; else all other fields are zero
	// Shipper is the ID of the node that ships; empty while there is none.
	Shipper string `json:"shipper,omitempty"`
	// Restorable is true while the store is known to have a complete backup, and no BackupGap is open.
	Restorable bool `json:"restorable"`
	// Lag is the age of the oldest change that a restore would lack; 0 if there is none. Unless a gap is open, it is at
	// most the time since this node started. In JSON it is lag_seconds.
	Lag time.Duration `json:"-"`
	// Oldest and Newest are the first and the last moment that can be restored.
	Oldest       time.Time `json:"oldest,omitzero"`
	Newest       time.Time `json:"newest,omitzero"`
	LastSnapshot time.Time `json:"last_snapshot,omitzero"`
	// Conflict is true if the store belongs to another cluster: see ErrBackupConflict.
	Conflict bool `json:"conflict"`
	// Error says what is failing now; empty if nothing is.
	Error string `json:"error,omitempty"`
	// Gaps are the known ones within the retention time, the oldest first.
	Gaps []BackupGap `json:"gaps,omitempty"`
}

// BackupGap is a period to which the cluster cannot be restored, because of corrupt or missing objects or a long outage of the
// store. A restore to a later moment includes the changes made during the gap.
type BackupGap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"` // zero while the gap is open: new snapshots are still being uploaded
}

type backupStatusJSON struct {
	*plainBackupStatus
	LagSeconds float64 `json:"lag_seconds"`
}

// plainBackupStatus lacks the methods, so that MarshalJSON does not recurse.
type plainBackupStatus BackupStatus

// MarshalJSON writes Lag as lag_seconds.
func (s BackupStatus) MarshalJSON() ([]byte, error) {
	return json.Marshal(backupStatusJSON{(*plainBackupStatus)(&s), s.Lag.Round(time.Millisecond).Seconds()})
}

// UnmarshalJSON reads what MarshalJSON wrote.
func (s *BackupStatus) UnmarshalJSON(text []byte) error {
	j := backupStatusJSON{plainBackupStatus: (*plainBackupStatus)(s)}
	err := json.Unmarshal(text, &j)
	s.Lag = time.Duration(j.LagSeconds * float64(time.Second)).Round(time.Millisecond)
	return err
}

// BackupStatus returns the state of the continuous backup, without waiting. It works on every node of a cluster.
func (eng *Engine) BackupStatus() BackupStatus {
	e := instanceOf(eng)
	if !e.wasOpened() || e.shipper == nil {
		return BackupStatus{}
	}
	s := e.shipper.Status()
	status := BackupStatus{
		Enabled: true, Shipper: s.Shipper, Restorable: s.Restorable, Lag: s.Lag, Oldest: s.Oldest, Newest: s.Newest,
		LastSnapshot: s.LastSnapshot, Conflict: s.Conflict, Error: s.Error,
	}
	if len(s.Gaps) > 0 {
		status.Gaps = convert(s.Gaps, func(g continuous.Gap) BackupGap { return BackupGap(g) })
	}
	return status
}

// FlushBackup waits until a restore from the continuous backup would have everything that this engine has acknowledged. While the
// store is unreachable, it waits until ctx ends. Errors: ErrBackupConflict, ErrClosed, *InvalidError without Config.Backup.
func (a *Admin) FlushBackup(ctx context.Context) error {
	e := instanceOf(a.eng)
	if err := e.check(ctx); err != nil {
		return err
	}
	if e.shipper == nil {
		return input.Invalid("Config.Backup", "is not set")
	}
	return e.shipper.Flush(ctx)
}
