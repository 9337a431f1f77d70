package engine

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"github.com/usherhq/usher/engine/internal/datadir"
	"github.com/usherhq/usher/engine/internal/erasures"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/ship"
	"github.com/usherhq/usher/raftfsm/store"
)

// Manifest is the table of contents of a backup.
type Manifest struct {
	ClusterID string          `json:"cluster_id,omitempty"` // as by ClusterID.String; empty without a cluster
	MadeAt    time.Time       `json:"made_at"`
	Usher     string          `json:"usher"`  // version of the release that made the backup
	Groups    []GroupManifest `json:"groups"` // by number; the first is the directory
}

// GroupManifest is one group's state in a backup.
type GroupManifest struct {
	Group  int    `json:"group"`
	Index  uint64 `json:"index"`       // of the last log entry in the state
	Term   uint64 `json:"term"`        // of that entry
	Time   int64  `json:"log_time_ms"` // unix ms; the clock by which holds expire
	Digest string `json:"digest"`      // checksum of the state, 16 hexadecimal digits
}

// BackupReport lists the content of a backup by group.
type BackupReport struct {
	Manifest Manifest      `json:"manifest"`
	Groups   []GroupTotals `json:"groups"` // by number; the first is the directory
}

// GroupTotals has the totals of a group's state after the log entry Index.
type GroupTotals struct {
	Group int    `json:"group"`
	Index uint64 `json:"index"`
	Totals
}

// Totals counts what is in a group. For the directory group, only Charts and Events are set.
type Totals struct {
	Charts    int    `json:"charts"`
	Events    int    `json:"events"`
	Seats     uint64 `json:"seats"` // Available + Held + Booked + Blocked
	Available uint64 `json:"available"`
	Held      uint64 `json:"held"`
	Booked    uint64 `json:"booked"`
	Blocked   uint64 `json:"blocked"`
	Holds     uint64 `json:"holds"`              // active ones
	Bookings  uint64 `json:"bookings"`           // not cancelled
	Cancelled uint64 `json:"cancelled_bookings"` // bookings
	Keys      uint64 `json:"idempotency_keys"`
	Checkouts int    `json:"open_checkouts"` // those that still need a call to the provider
	Rooms     int    `json:"waiting_rooms"`
	Tickets   uint64 `json:"tickets"`  // queue tickets given since the waiting rooms opened
	Waiting   uint64 `json:"waiting"`  // holders in line or in the lobby
	Admitted  uint64 `json:"admitted"` // admissions not used yet, and sessions
}

func manifest(m backup.Manifest) Manifest {
	return Manifest{m.ClusterID, m.MadeAt, m.Usher, convert(m.Groups, func(g machine.GroupManifest) GroupManifest { return GroupManifest(g) })}
}

func backupReport(r *backup.Report, err error) (*BackupReport, error) {
	if r == nil {
		return nil, ownError(err)
	}
	return &BackupReport{manifest(r.Manifest), convert(r.Groups, groupTotals)}, ownError(err)
}

func groupTotals(t backup.GroupTotals) GroupTotals {
	return GroupTotals{t.Group, t.Index, Totals(t.Totals)}
}

// Backup writes a consistent copy of all data to w, including everything that was acknowledged before the call. To take
// it, all groups pause together for a few milliseconds (up to about 100 in a cluster), during which requests wait. The
// copy is then written while normal work continues. Only one backup can run at a time; another call returns
// ErrOverloaded. Errors before the first byte are consensus errors.
func (e *Engine) Backup(ctx context.Context, w io.Writer) error {
	if err := e.check(ctx); err != nil {
		return err
	}
	if w == nil {
		return input.Invalid("w", "is nil")
	}
	if err := e.Ready(); err != nil {
		return err
	}
	if !e.backups.TryLock() {
		return fmt.Errorf("%w: a backup is in progress", ErrOverloaded)
	}
	defer e.backups.Unlock()
	cut, err := backup.Take(ctx, e.cutGroups)
	if err != nil {
		return backupError(err)
	}
	return cut.Write(w, e.manifest())
}

// backupError turns errors from a change of leaders into ErrNoQuorum.
func backupError(err error) error {
	for _, other := range []error{ErrNoQuorum, ErrClosed, ErrHalted, context.Canceled, context.DeadlineExceeded} {
		if errors.Is(err, other) {
			return err
		}
	}
	return fmt.Errorf("%w: %w", ErrNoQuorum, err)
}

// cutGroups returns the current leader of each group.
func (e *Engine) cutGroups() ([]backup.Group, error) {
	if err := e.Err(); err != nil {
		return nil, err
	}
	var all []backup.Group
	for group := range e.replicas.Groups() {
		if g := e.replicas.Leader(group); g != nil {
			all = append(all, g.ForBackup())
			continue
		}
		g, err := e.replicas.Node().GroupForBackup(group)
		if err != nil {
			return nil, err
		}
		all = append(all, g)
	}
	return all, nil
}

func (e *Engine) manifest() backup.Manifest {
	m := backup.Manifest{MadeAt: e.cfg.Clock.Wall().UTC(), Usher: programVersion()}
	_ = e.replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { // a halted replica makes no backup anyway
		if !d.Cluster().IsZero() {
			m.ClusterID = d.Cluster().String()
		}
	})
	return m
}

// programVersion returns the version of the Usher module in the binary.
func programVersion() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	if info.Main.Path == "github.com/usherhq/usher" {
		return info.Main.Version
	}
	for _, m := range info.Deps {
		if m.Path == "github.com/usherhq/usher" {
			return m.Version
		}
	}
	return "unknown"
}

// VerifyBackup reads a whole backup and checks every checksum and invariant.
func VerifyBackup(r io.Reader) (*BackupReport, error) {
	if r == nil {
		return nil, input.Invalid("r", "is nil")
	}
	return backupReport(backup.Verify(r))
}

// RecoverReport describes the data that Recover found in a node's directory.
type RecoverReport struct {
	From     string         `json:"from"`
	LogStore LogStore       `json:"log_store"` // of the old directory
	Voters   []string       `json:"voters"`    // of group 0, by node id, according to the old directory
	Groups   []RecoverGroup `json:"groups"`    // by number; the first is the directory
	// Warnings says what may be lost, and which holds over several groups are in different states there. Each
	// is a sentence.
	Warnings []string `json:"warnings"`
}

// RecoverGroup describes one recovered group.
type RecoverGroup struct {
	GroupTotals
	// Known is the index of the last log entry that is known to be committed. Later entries were recovered
	// too, although they may never have been acknowledged.
	Known uint64 `json:"known_committed_index"`
	Time  int64  `json:"log_time_ms"` // unix ms; the clock by which holds expire
}

// RestoreOptions configure the data directory that Restore, RestoreFrom or Recover creates.
type RestoreOptions struct {
	// NodeID is the name of its only node; empty means a new random name.
	NodeID string
	// LogStore is the storage for its logs; empty means LogStoreWAL for Restore, and the old directory's
	// store for Recover.
	LogStore LogStore
}

// Restore creates the data directory dir from a backup; dir must not exist or must be empty. Open then
// finds a single node with all data of the backup. Everything in it keeps its id, and holds their fencing tokens.
//
// Everything that the old cluster granted after the backup is lost: its ids are unknown, and its fencing
// tokens are lower than all new ones. What it ended after the backup is valid again: revoked API keys, cancelled and
// used tickets, withdrawn vouchers. Each event gets a new epoch, so that watchers read it again. Personal data that was
// erased after the backup is back, unless you restore it as a [BackupSource.File].
//
// The whole backup is verified before anything is written. Errors: ErrBadBackup, ErrFolderInUse,
// *DirInUseError, *InvalidError.
func Restore(ctx context.Context, backup io.ReadSeeker, dir string, o RestoreOptions) (*BackupReport, error) {
	switch {
	case ctx == nil:
		return nil, errNoContext
	case backup == nil:
		return nil, input.Invalid("backup", "is nil")
	}
	f, err := o.folder(dir)
	if err != nil {
		return nil, err
	}
	return backupReport(f.Restore(ctx, backup))
}

// Recover creates the data directory dir from the directory of one stopped node, for a cluster that has permanently
// lost its quorum. The result is like that of Restore; the report says what may be missing. The old directory, from, is
// locked and read, but not changed. If it is corrupt, the error is ErrDamaged.
func Recover(ctx context.Context, from, dir string, o RestoreOptions) (*RecoverReport, error) {
	switch {
	case ctx == nil:
		return nil, errNoContext
	case from == "":
		return nil, input.Invalid("from", "is required: the data directory of a stopped node")
	}
	f, err := o.folder(dir)
	if err != nil {
		return nil, err
	}
	r, err := f.Recover(ctx, from)
	if r == nil {
		return nil, ownError(err)
	}
	return &RecoverReport{
		From: r.From, LogStore: LogStore(r.LogStore), Voters: r.Voters, Warnings: r.Warnings,
		Groups: convert(r.Groups, func(g backup.RecoverGroup) RecoverGroup {
			return RecoverGroup{groupTotals(g.GroupTotals), g.Known, g.Time}
		}),
	}, ownError(err)
}

func (o RestoreOptions) folder(dir string) (f backup.NewFolder, err error) {
	if dir == "" {
		return f, input.Invalid("Dir", "is required")
	}
	f = backup.NewFolder{Dir: dir, NodeID: o.NodeID, LogStore: store.Kind(o.LogStore), At: time.Now()}
	if f.NodeID == "" {
		if f.NodeID, err = datadir.FreshNodeID(); err != nil {
			return f, err
		}
	}
	if !datadir.IsNodeID(f.NodeID) {
		return f, input.Invalid("NodeID", "%q is not the name of a node", o.NodeID)
	}
	if o.LogStore != "" && o.LogStore != LogStoreWAL && o.LogStore != LogStoreBolt {
		return f, input.Invalid("LogStore", "%q is neither %q nor %q", o.LogStore, LogStoreWAL, LogStoreBolt)
	}
	if _, err := rand.Read(f.Seed[:]); err != nil {
		return f, err
	}
	name := f.NodeID
	f.Finish = func(groups int, kind store.Kind) error {
		id := &datadir.Identity{NodeIDs: []string{name}, Groups: groups, LogStore: kind}
		return id.Save(dir)
	}
	return f, nil
}

// ContinuousBackup configures a backup that follows every change: see Config.Backup. [RestoreFrom] restores it to any
// moment of the retention time. All nodes of a cluster need the same settings. One of them ships at a time.
//
// Sales never wait for the store. While it is slow or away, up to about 70 MiB of changes wait in memory, and more in the log.
// If the log is compacted first, the backup starts again from new snapshots, and lacks the moments in between.
type ContinuousBackup struct {
	// Store is where the backup is kept. It must be empty, or have this cluster's backup. A restored cluster is another
	// cluster, and needs another location: see ErrBackupConflict.
	Store objectstore.Store
	// Encrypt, if not nil, encrypts all data before it goes to the store. Only log indexes, times and random names stay
	// readable. It is called from several goroutines at once, and must not change or keep plain.
	Encrypt func(plain []byte) ([]byte, error)
	// Retention is how far back any moment can be restored; 0 means 7 days.
	Retention time.Duration
	// SnapshotEvery is how often all groups are uploaded in full. Data leaves the store at most Retention +
	// SnapshotEvery after it has left the cluster. 0 means 6 h, or a quarter of Retention if that is less.
	SnapshotEvery time.Duration
	// Interval is the time between uploads while anything changes, at least 10 ms; 0 means 500 ms.
	Interval time.Duration
}

// filled returns a copy with the defaults, or nil for nil.
func (b *ContinuousBackup) filled() (*ContinuousBackup, error) {
	if b == nil {
		return nil, nil
	}
	const minInterval = 10 * time.Millisecond
	c := *b
	c.Retention, c.Interval = cmp.Or(c.Retention, 7*24*time.Hour), cmp.Or(c.Interval, 500*time.Millisecond)
	c.SnapshotEvery = cmp.Or(c.SnapshotEvery, max(min(6*time.Hour, c.Retention/4), c.Interval))
	switch {
	case c.Store == nil:
		return nil, input.Invalid("Backup.Store", "is required")
	case c.Interval < minInterval:
		return nil, input.Invalid("Backup.Interval", "%v is less than the minimum, %v", c.Interval, minInterval)
	case c.Retention < c.Interval:
		return nil, input.Invalid("Backup.Retention", "%v is less than the interval between uploads, %v", c.Retention, c.Interval)
	case c.SnapshotEvery < c.Interval:
		return nil, input.Invalid("Backup.SnapshotEvery", "%v is less than the interval between uploads, %v", c.SnapshotEvery, c.Interval)
	}
	return &c, nil
}

// openShipper prepares the continuous backup, if there is one.
func (e *Engine) openShipper() error {
	b := e.cfg.Backup
	if b == nil {
		return nil
	}
	e.shipper = ship.New(ship.Config{
		Store: b.Store, Encrypt: b.Encrypt, Retention: b.Retention, SnapshotEvery: b.SnapshotEvery, Interval: b.Interval,
		Node: e.replicas.Node(), Alone: e.replicas.Alone(), Wall: e.cfg.Clock.Wall, Logger: e.cfg.Logger, Erasures: e.erasures.Records,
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
	ErrBackupConflict = ship.ErrConflict
	// ErrNoBackup means that a store has no complete backup, or none that is as old as the moment asked for.
	ErrNoBackup = ship.ErrNoBackup
	// ErrBackupEncrypted means that BackupSource.Decrypt is nil or has the wrong key.
	ErrBackupEncrypted = ship.ErrEncrypted
)

// BackupStatus is the state of the continuous backup, as one node knows it.
type BackupStatus struct {
	Enabled bool `json:"enabled"` // Config.Backup is set; else all other fields are zero
	// Shipper is the ID of the node that ships; empty while there is none.
	Shipper string `json:"shipper,omitempty"`
	// Restorable is true once the store is known to have a complete backup.
	Restorable bool `json:"restorable"`
	// Lag is the age of the oldest change that a restore would lack; 0 if there is none. It is at most the time since
	// this node started. In JSON it is lag_seconds.
	Lag time.Duration `json:"-"`
	// Oldest and Newest are the first and the last moment that can be restored.
	Oldest       time.Time `json:"oldest,omitzero"`
	Newest       time.Time `json:"newest,omitzero"`
	LastSnapshot time.Time `json:"last_snapshot,omitzero"`
	// Conflict is true if the store belongs to another cluster: see ErrBackupConflict.
	Conflict bool `json:"conflict"`
	// Error says what is failing now; empty if nothing is.
	Error string `json:"error,omitempty"`
}

// backupStatusJSON is a BackupStatus without its methods, and with the lag in seconds.
type backupStatusJSON struct {
	*plainBackupStatus
	LagSeconds float64 `json:"lag_seconds"`
}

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
func (e *Engine) BackupStatus() BackupStatus {
	if !e.isOpened() || e.shipper == nil {
		return BackupStatus{}
	}
	s := e.shipper.Status()
	return BackupStatus{true, s.Shipper, s.Restorable, s.Lag, s.Oldest, s.Newest, s.LastSnapshot, s.Conflict, s.Error}
}

// FlushBackup waits until a restore from the continuous backup would have everything that this engine has acknowledged. While the store
// is away, it waits until ctx ends. Errors: ErrBackupConflict, ErrClosed, *InvalidError without Config.Backup.
func (e *Engine) FlushBackup(ctx context.Context) error {
	if err := e.check(ctx); err != nil {
		return err
	}
	if e.shipper == nil {
		return input.Invalid("Config.Backup", "is not set")
	}
	return e.shipper.Flush(ctx)
}

// BackupSource says which continuous backup to restore, and to which moment.
type BackupSource struct {
	// Store has the backup. A restore only reads it.
	Store objectstore.Store
	// Decrypt undoes ContinuousBackup.Encrypt. It may be nil if the backup is not encrypted.
	Decrypt func(sealed []byte) ([]byte, error)
	// At is the moment, by the wall clock of the node that shipped; zero means the latest.
	At time.Time
	// File, if not nil, is a backup that [Engine.Backup] has written. It is restored instead of a cut, and only the erasures come from
	// Store, which keeps them beyond the retention time. At must be zero.
	File io.Reader
	// AllowPartial accepts an earlier cut if a corrupt or missing object keeps the restore from reaching At.
	AllowPartial bool
	// Progress, if not nil, is called after each object that was read. total changes if the restore has to fall back.
	Progress func(done, total int)
}

// RestoreReport describes the cut that was restored from a continuous backup.
type RestoreReport struct {
	// Cut is the time of the cut. Nothing that was committed later is in it. If nothing changed for a while, it can be well before At.
	Cut time.Time `json:"cut"`
	// Oldest and Newest are the first and the last moment that the store has.
	Oldest time.Time     `json:"oldest"`
	Newest time.Time     `json:"newest"`
	Groups []GroupTotals `json:"groups"` // by number; the first is the directory
	// Erasures counts the erasures of personal data after the cut, which were applied again.
	Erasures int `json:"erasures"`
	// Partial is true if AllowPartial was needed.
	Partial bool `json:"partial"`
	// Warnings names corrupt objects, and says what is missing because of them or of a gap.
	Warnings []string `json:"warnings"`
}

// RestoreFrom creates the data directory dir from a continuous backup, with the latest cut at or before from.At. A cut has a prefix of
// each group's log, and nothing in it depends on an entry outside it. The result is like that of [Restore], which says what is lost and what is
// valid again. Personal data that [Engine.Erase] has removed after the cut is erased again.
//
// All groups are held in memory and verified before anything is written. Errors: ErrNoBackup, ErrBackupEncrypted, ErrBadBackup,
// ErrFolderInUse, *DirInUseError, *InvalidError, and those of the store, whose calls are retried for half a minute.
func RestoreFrom(ctx context.Context, from BackupSource, dir string, o RestoreOptions) (*RestoreReport, error) {
	f, err := o.folder(dir)
	if err == nil {
		err = f.Check()
	}
	if err != nil {
		return nil, ownError(err)
	}
	return from.load(ctx, func(s *ship.State) error { return f.Create(ctx, s.Machines, s.Indexes) })
}

// VerifyFrom rehearses RestoreFrom: it does all that does, except write the data directory.
func VerifyFrom(ctx context.Context, from BackupSource) (*RestoreReport, error) {
	return from.load(ctx, func(s *ship.State) error { return backup.NewFolder{At: time.Now()}.BeginEras(s.Machines) })
}

// load reads the cut, and passes it to use.
func (from BackupSource) load(ctx context.Context, use func(*ship.State) error) (*RestoreReport, error) {
	switch {
	case ctx == nil:
		return nil, errNoContext
	case from.Store == nil:
		return nil, input.Invalid("Store", "is required")
	case from.File != nil && !from.At.IsZero():
		return nil, input.Invalid("At", "must be zero with File: a backup file has one moment")
	}
	s, err := ship.Load(ctx, ship.Source{
		Store: from.Store, Decrypt: from.Decrypt, At: from.At, File: from.File, AllowPartial: from.AllowPartial, Progress: from.Progress,
	})
	if err != nil {
		return nil, err
	}
	erased, warnings, err := erasures.Reapply(s.Machines, s.Erasures)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadBackup, err)
	}
	r := &RestoreReport{Cut: s.Cut, Oldest: s.Oldest, Newest: s.Newest, Erasures: erased, Partial: s.Partial}
	r.Warnings = append(append([]string{}, s.Warnings...), warnings...)
	for group, m := range s.Machines {
		r.Groups = append(r.Groups, GroupTotals{group, s.Indexes[group], Totals(machine.TotalsOf(m))})
	}
	if err := use(s); err != nil {
		return nil, ownError(err)
	}
	return r, nil
}
