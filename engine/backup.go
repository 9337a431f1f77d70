package engine

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"github.com/usherhq/usher/engine/internal/datadir"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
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

// RestoreOptions configure the data directory that Restore or Recover creates.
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
// used tickets, withdrawn vouchers. Each event gets a new epoch, so that watchers read it again.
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
