package engine

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/backup/continuous"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
)

// A restore makes a new cluster of one node. Later erasures, revocations of keys and changes of access must not be undone, so
// they are applied again where a continuous backup knows of them.

// UnfinishedSale is a purchase or a paid move that was in flight in the restored data. The buyer may already have its tickets from the old
// cluster. The new one completes or refunds it, and its tickets then have other ids: send them again.
type UnfinishedSale struct {
	EventID        string `json:"event_id"`
	HoldID         string `json:"hold_id,omitempty"`    // of a purchase without a booking yet
	BookingID      string `json:"booking_id,omitempty"` // otherwise
	HolderID       string `json:"holder_id"`
	Email          string `json:"email,omitempty"`
	OrderReference string `json:"order_reference,omitempty"`
}

type restoredFacts struct {
	unfinished []UnfinishedSale
	isolated   bool
}

func (f *restoredFacts) add(group int, m machine.Machine) {
	switch m := m.(type) {
	case *machine.Directory:
		f.isolated = m.Dir.IsIsolated()
	case *machine.Seats:
		for _, s := range tickets.Unfinished(group, m.Office) {
			f.unfinished = append(f.unfinished, UnfinishedSale(s))
		}
	}
}

// RecoverReport describes the data that Recover found in a node's directory.
type RecoverReport struct {
	From     string         `json:"from"`
	LogStore LogStore       `json:"log_store"` // of the old directory
	Voters   []string       `json:"voters"`    // of group 0, by node id, according to the old directory
	Groups   []RecoverGroup `json:"groups"`    // by number; the first is the directory
	// Warnings says in sentences what may be lost, and which holds are in different states in their groups.
	Warnings []string `json:"warnings"`
	// These are as in RestoreReport.
	Erasures    int              `json:"erasures"`
	RevokedKeys []string         `json:"revoked_keys,omitempty"`
	Unfinished  []UnfinishedSale `json:"unfinished_sales,omitempty"`
	Access      AccessReport     `json:"access,omitzero"`
	Isolated    bool             `json:"isolated,omitempty"`
}

// RecoverGroup describes one recovered group.
type RecoverGroup struct {
	GroupTotals
	// Known is the last index known to be committed. Later entries were recovered too, but may never have been acknowledged.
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
	// Replace makes the new cluster take the place of the one that the data comes from, and of any earlier replacement for that
	// one. A node of a replaced cluster stops selling permanently when it meets the new cluster, or a gateway that knows it: see
	// OtherClusterError.
	//
	// Without Replace and Live, the result is an isolated copy, as are nodes that join it. Whatever its Config, it sends no mail
	// or webhooks, ignores Config.Backup, and calls no payment provider but payment.Sandbox and payment.External. To make it live
	// later, pass its directory to RecoverWith, with Live and the original's continuous backup. At most one of Replace, Live and
	// Isolated may be set.
	Replace bool
	// Live makes a copy that contacts buyers, shops and providers just as the original does, but never stops the original.
	Live bool
	// Isolated makes an isolated copy for rehearsals, which can never be made live, nor can a restore of its backups. It does use
	// Config.Backup, so that the backup can be rehearsed too.
	Isolated bool
}

// Restore creates the data directory dir, which must be missing or empty, from a backup. Open then finds a single node with all
// its data, ids and fencing tokens.
//
// What the old cluster granted after the backup is lost: its ids are unknown, and its fencing tokens are lower than all new ones.
// What it ended since is valid again: cancelled and used tickets, withdrawn vouchers. Each event gets a new epoch. Later
// erasures, revocations of keys and the decisions of an [AccessReport] are undone too, unless the backup is restored as a
// [BackupSource.File].
//
// The whole backup is verified before anything is written, evicted events only by their checksums. Errors: ErrBadBackup,
// ErrFolderInUse, *DirInUseError, *InvalidError.
func Restore(ctx context.Context, backup io.ReadSeeker, dir string, o RestoreOptions) (*BackupReport, error) {
	switch {
	case ctx == nil:
		return nil, errNoContext
	case backup == nil:
		return nil, input.Invalid("backup", "is nil")
	}
	folder, err := restoreFolder(o, dir)
	if err != nil {
		return nil, err
	}
	var facts restoredFacts
	folder.Visit = facts.add
	report, err := backupReport(folder.Restore(ctx, backup))
	if report != nil {
		report.Unfinished = facts.unfinished
		report.Isolated = facts.isolated
	}
	return report, o.explain(err)
}

// explain turns the refusal to end a permanent isolation into an *InvalidError about the option that asked for it.
func (o RestoreOptions) explain(err error) error {
	switch {
	case !errors.Is(err, backup.ErrIsolatedData):
		return err
	case o.Live:
		return input.Invalid("Live", "%v", backup.ErrIsolatedData)
	}
	return input.Invalid("Replace", "%v", backup.ErrIsolatedData)
}

// Recover creates the data directory dir from that of one stopped node, for a cluster that has permanently lost its quorum. The
// result is like that of Restore, and the report says what may be missing. from is locked and read, but not changed. If it is
// corrupt, the error is ErrDamaged.
func Recover(ctx context.Context, from, dir string, o RestoreOptions) (*RecoverReport, error) {
	return RecoverWith(ctx, from, dir, o, BackupSource{})
}

// RecoverWith is Recover for a node that may lack erasures and decisions about access. It takes them from later.Store and
// later.ErasuresFrom, and has the errors of RestoreFrom too. With later.AllowPartial, which needs no Store, it leaves out the
// corrupt end of a log, although those writes may have been acknowledged.
func RecoverWith(ctx context.Context, from, dir string, o RestoreOptions, later BackupSource) (*RecoverReport, error) {
	switch {
	case ctx == nil:
		return nil, errNoContext
	case from == "":
		return nil, input.Invalid("from", "is required: the data directory of a stopped node")
	}
	folder, err := restoreFolder(o, dir)
	if err != nil {
		return nil, err
	}

	var reapplied erasures.Reapplied
	var access AccessReport
	var facts restoredFacts
	later.mayGoLive = !o.Isolated
	folder.AllowPartial = later.AllowPartial
	folder.Visit = facts.add
	folder.Amend = func(all []machine.Machine) (err error) {
		state := &continuous.State{Machines: all}
		reapplied, err = later.reapply(ctx, state)
		if err != nil {
			return err
		}
		access, err = later.repeatAccess(ctx, state, later.stores())
		return err
	}

	report, err := folder.Recover(ctx, from)
	if report == nil {
		return nil, ownError(err)
	}
	return &RecoverReport{
		From: report.From, LogStore: LogStore(report.LogStore), Voters: report.Voters, Warnings: append(report.Warnings, reapplied.Warnings...),
		Erasures: reapplied.Erasures, RevokedKeys: reapplied.Keys, Unfinished: facts.unfinished, Access: access, Isolated: facts.isolated,
		Groups: convert(report.Groups, func(g backup.RecoverGroup) RecoverGroup {
			return RecoverGroup{groupTotals(g.GroupTotals), g.Known, g.Time}
		}),
	}, o.explain(ownError(err))
}

// restoreFolder validates the options, and writes nothing yet.
func restoreFolder(o RestoreOptions, dir string) (folder backup.NewFolder, err error) {
	if dir == "" {
		return folder, input.Invalid("Dir", "is required")
	}
	if o.Isolated && o.Replace {
		return folder, input.Invalid("Isolated", "an isolated copy cannot replace a cluster")
	}
	if o.Live && (o.Isolated || o.Replace) {
		return folder, input.Invalid("Live", "a live copy is neither isolated nor a replacement")
	}
	folder = backup.NewFolder{Dir: dir, NodeID: o.NodeID, LogStore: store.Kind(o.LogStore), At: time.Now(), Replace: o.Replace, Live: o.Live, Isolated: o.Isolated}
	if folder.NodeID == "" {
		folder.NodeID = replicas.FreshNodeID()
	}
	if !replicas.IsNodeID(folder.NodeID) {
		return folder, input.Invalid("NodeID", "%q is not the name of a node", o.NodeID)
	}
	if o.LogStore != "" && o.LogStore != LogStoreWAL && o.LogStore != LogStoreBolt {
		return folder, input.Invalid("LogStore", "%q is neither %q nor %q", o.LogStore, LogStoreWAL, LogStoreBolt)
	}

	rand.Read(folder.Seed[:])

	name := folder.NodeID
	folder.Finish = func(groups int, kind store.Kind) error {
		id := &replicas.Identity{NodeIDs: []string{name}, Groups: groups, LogStore: kind}
		return id.Save(dir)
	}
	return folder, nil
}

// BackupSource says which continuous backup to restore, and to which cut: a consistent state of all groups at one moment.
type BackupSource struct {
	// Store holds the backup. A restore only reads it.
	Store objectstore.Store
	// Decrypt undoes ContinuousBackup.Encrypt. It may be nil if the backup is not encrypted.
	Decrypt func(sealed []byte) ([]byte, error)
	// At is the moment to restore, by the wall clock of the node that uploaded the backup. Zero means the latest moment.
	At time.Time
	// File, if set, is a backup from [Engine.Backup] to restore instead of a cut. Only erasures and decisions about access then
	// come from Store, even beyond its retention time. At must be zero.
	File io.Reader
	// AllowPartial accepts an earlier cut if a corrupt or missing object keeps the restore from reaching At. Except with Isolated,
	// it is also needed if a later erasure or decision about access cannot be repeated.
	AllowPartial bool
	// Progress, if not nil, is called after each object that was read. total changes if the restore has to fall back.
	Progress func(done, total int)
	// ErasuresFrom lists the continuous backups of clusters that were restored from this data before, whose erasures and
	// decisions about access are applied too. Decrypt must open them.
	ErasuresFrom []objectstore.Store

	mayGoLive bool // the result will contact buyers and shops, or can be made to
}

// refuseUnknown keeps a live cluster from giving back access or personal data unasked. unknown says what cannot be repeated. A
// copy that can be made live is refused too, because that step may come without the store.
func (from BackupSource) refuseUnknown(unknown []string) error {
	if len(unknown) == 0 || !from.mayGoLive || from.AllowPartial {
		return nil
	}
	return fmt.Errorf("%w: %s; only %w, or a permanently isolated copy, can do without that", ErrBadBackup, strings.Join(unknown, "; "), ErrBackupPartial)
}

// RestoreReport describes the cut that was restored from a continuous backup.
type RestoreReport struct {
	// Cut is the time of the cut, which is well before At if nothing changed for a while.
	Cut time.Time `json:"cut"`
	// Oldest and Newest are the first and the last moment that the store has.
	Oldest time.Time     `json:"oldest"`
	Newest time.Time     `json:"newest"`
	Groups []GroupTotals `json:"groups"` // by number; the first is the directory
	// Erasures counts the erasures after the cut, which were repeated.
	Erasures int `json:"erasures"`
	// Partial is true if AllowPartial was needed.
	Partial bool `json:"partial"`
	// Warnings names corrupt objects, and says what is missing because of them or of a gap.
	Warnings []string `json:"warnings"`
	// RevokedKeys lists the ids of the API keys whose revocation after the cut was repeated.
	RevokedKeys []string         `json:"revoked_keys,omitempty"`
	Unfinished  []UnfinishedSale `json:"unfinished_sales,omitempty"`
	Access      AccessReport     `json:"access,omitzero"`
	// Isolated is true for an isolated copy or, in VerifyFrom, the backup of one.
	Isolated bool `json:"isolated,omitempty"`
}

// RestoreFrom creates the data directory dir from a continuous backup, with the latest cut at or before from.At. A cut has a
// prefix of each group's log, and nothing in it depends on an entry outside it. The result is like that of [Restore], but later
// erasures by [Admin.Erase], revocations of keys and the decisions of an [AccessReport] are repeated, as far as the stores know
// of them.
//
// All groups are verified before anything is written. Meanwhile their current events are in memory, and the evicted ones in a
// file in [os.TempDir]. Errors: ErrNoBackup, ErrBackupEncrypted, ErrBadBackup, ErrFolderInUse, *DirInUseError, *InvalidError, and
// those of the store, whose calls are retried for half a minute.
func RestoreFrom(ctx context.Context, from BackupSource, dir string, o RestoreOptions) (*RestoreReport, error) {
	folder, err := restoreFolder(o, dir)
	if err == nil {
		err = folder.Check()
	}
	if err != nil {
		return nil, ownError(err)
	}
	from.mayGoLive = !o.Isolated
	return from.load(ctx, func(state *continuous.State) error {
		return o.explain(folder.Create(ctx, state.Machines, state.Indexes))
	})
}

// VerifyFrom rehearses RestoreFrom without writing the data directory. It also parses and verifies every evicted event, which a
// restore only copies.
func VerifyFrom(ctx context.Context, from BackupSource) (*RestoreReport, error) {
	return from.load(ctx, func(s *continuous.State) error {
		if err := s.Check(); err != nil {
			return err
		}

		// Rehearse the new epochs, ids and fencing tokens in memory.
		return backup.NewFolder{At: time.Now(), Live: !s.Directory().IsIsolated()}.BeginEras(s.Machines)
	})
}

func (from BackupSource) load(ctx context.Context, use func(*continuous.State) error) (*RestoreReport, error) {
	switch {
	case ctx == nil:
		return nil, errNoContext
	case from.Store == nil:
		return nil, input.Invalid("Store", "is required")
	case from.File != nil && !from.At.IsZero():
		return nil, input.Invalid("At", "must be zero with File: a backup file has one moment")
	}

	state, err := continuous.Load(ctx, continuous.Source{
		Store: from.Store, Decrypt: from.Decrypt, At: from.At, File: from.File, AllowPartial: from.AllowPartial, Progress: from.Progress,
	})
	if err != nil {
		return nil, err
	}

	reapplied, err := from.reapply(ctx, state)
	if err != nil {
		return nil, err
	}
	report := &RestoreReport{Cut: state.Cut, Oldest: state.Oldest, Newest: state.Newest, Erasures: reapplied.Erasures, RevokedKeys: reapplied.Keys, Partial: state.Partial}
	report.Warnings = append([]string{}, reapplied.Warnings...)
	later := from.stores()
	if from.File == nil && from.At.IsZero() && !state.Partial { // the cut is the end of Store, so Store knows nothing later
		later = later[1:]
	}
	report.Access, err = from.repeatAccess(ctx, state, later)
	if err != nil {
		return nil, err
	}

	// Count the groups' contents before use gets the state.
	var facts restoredFacts
	for group, m := range state.Machines {
		facts.add(group, m)
		report.Groups = append(report.Groups, GroupTotals{group, state.Indexes[group], Totals(machine.TotalsOf(m))})
	}
	if err := use(state); err != nil {
		return nil, ownError(err)
	}
	report.Unfinished = facts.unfinished
	report.Isolated = state.Directory().IsIsolated()
	return report, nil
}

func (from BackupSource) stores() []objectstore.Store {
	all := append([]objectstore.Store{from.Store}, from.ErasuresFrom...)
	return slices.DeleteFunc(all, func(s objectstore.Store) bool { return s == nil })
}

// reapply applies the stores' erasures and revocations to state. The warnings include those of state.
func (from BackupSource) reapply(ctx context.Context, state *continuous.State) (reapplied erasures.Reapplied, err error) {
	for _, store := range from.stores() {
		if err := state.LoadRecords(ctx, continuous.Source{Store: store, Decrypt: from.Decrypt, AllowPartial: from.AllowPartial}); err != nil {
			return reapplied, err
		}
	}
	reapplied, err = erasures.Reapply(state.Machines, state.Records)
	if err != nil {
		return reapplied, fmt.Errorf("%w: %w", ErrBadBackup, err)
	}
	reapplied.Warnings = slices.Concat(state.Warnings, reapplied.NotApplied, reapplied.Warnings)
	return reapplied, from.refuseUnknown(reapplied.NotApplied)
}
