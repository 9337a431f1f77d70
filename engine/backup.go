package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
)

// Backup writes a consistent copy of all data to w, including everything that was acknowledged before the call. All groups pause
// together for a few milliseconds (up to about 100 in a cluster), and work continues while the copy is written. It returns
// ErrOverloaded while another backup runs. Errors before the first byte are consensus errors.
func (eng *Engine) Backup(ctx context.Context, w io.Writer) error {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return err
	}
	if w == nil {
		return input.Invalid("w", "is nil")
	}
	if err := e.caughtUp(); err != nil {
		return err
	}

	if !e.backups.TryLock() {
		return fmt.Errorf("%w: a backup is in progress", ErrOverloaded)
	}
	defer e.backups.Unlock()
	// A restore names the cluster that it replaces by this ID. The backup is made even without one.
	idCtx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, _ = e.node().BackupID(idCtx)

	cut, err := backup.Take(ctx, e.cutGroups)
	if err != nil {
		return backupError(err)
	}
	return cut.Write(w, e.manifest())
}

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
	Manifest   Manifest         `json:"manifest"`
	Groups     []GroupTotals    `json:"groups"`                     // by number; the first is the directory
	Unfinished []UnfinishedSale `json:"unfinished_sales,omitempty"` // only Restore sets it
	Isolated   bool             `json:"isolated,omitempty"`         // as in RestoreReport; only Restore sets it
}

// GroupTotals counts what a group's state holds after the log entry Index.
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
	Holds     uint64 `json:"holds"`              // active holds
	Bookings  uint64 `json:"bookings"`           // not cancelled
	Cancelled uint64 `json:"cancelled_bookings"` // bookings
	Keys      uint64 `json:"idempotency_keys"`
	Checkouts int    `json:"open_checkouts"` // checkouts that still need a call to the provider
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
	return &BackupReport{Manifest: manifest(r.Manifest), Groups: convert(r.Groups, groupTotals)}, ownError(err)
}

func groupTotals(t backup.GroupTotals) GroupTotals {
	return GroupTotals{t.Group, t.Index, Totals(t.Totals)}
}

// backupError wraps the unlisted errors of a cut, such as a change of leaders, in ErrNoQuorum.
func backupError(err error) error {
	for _, other := range []error{ErrNoQuorum, ErrClosed, ErrHalted, context.Canceled, context.DeadlineExceeded} {
		if errors.Is(err, other) {
			return err
		}
	}
	return fmt.Errorf("%w: %w", ErrNoQuorum, err)
}

// cutGroups returns each group's leader for the cut, the pause in which all groups are copied at one moment.
func (e *instance) cutGroups() ([]backup.Group, error) {
	if err := e.Err(); err != nil {
		return nil, err
	}
	var all []backup.Group
	for group := range e.replicas.Groups() {
		if g := e.leader(group); g != nil {
			all = append(all, g.ForBackup())
			continue
		}
		g, err := e.node().GroupForBackup(group)
		if err != nil {
			return nil, err
		}
		all = append(all, g)
	}
	return all, nil
}

func (e *instance) manifest() backup.Manifest {
	m := backup.Manifest{MadeAt: e.cfg.Clock.Wall().UTC(), Usher: moduleVersion()}
	const directoryGroup = 0
	_ = e.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { // a halted replica makes no backup anyway
		if !d.Cluster().IsZero() {
			m.ClusterID = d.Cluster().String()
		}
	})
	return m
}

func moduleVersion() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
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
