package inspect

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
)

// Folders locks the data directories of some or all replicas of one cluster. It verifies every entry and snapshot, replays the
// logs, checks all invariants, and compares the replicas. Report.Problems lists what is wrong with the data. An error means that
// a directory is missing or in use (*disk.DirInUseError), or that ctx has ended.
func Folders(ctx context.Context, dirs ...string) (*Report, error) {
	in := &inspection{report: &Report{Problems: []string{}}}
	defer in.close()

	for _, dir := range dirs {
		if err := in.open(dir); err != nil {
			return nil, err
		}
	}
	for _, r := range in.replicas {
		in.checkRecords(r)
		if err := in.readReplica(ctx, r); err != nil {
			return nil, err
		}
	}

	if err := in.compare(ctx); err != nil {
		return nil, err
	}
	in.checkPlacements()
	in.checkBundles()
	return in.report, nil
}

// Report is the result of Folders.
type Report struct {
	Replicas []ReplicaReport `json:"replicas"`
	// Compared has an item for each group with several replicas.
	Compared []Comparison `json:"compared,omitempty"`
	// Problems lists every error found, with its location.
	Problems []string `json:"problems"`
}

// ReplicaReport describes one data directory.
type ReplicaReport struct {
	Dir    string        `json:"dir"`
	Groups []GroupReport `json:"groups"`
}

// GroupReport describes one group's log, and the state after a replay of its newest valid
// snapshot and the log.
type GroupReport struct {
	Group    int        `json:"group"`
	LogStore store.Kind `json:"log_store"`
	Term     uint64     `json:"term"` // of the stable store
	First    uint64     `json:"first_index"`
	Last     uint64     `json:"last_index"` // of the log or the newest snapshot, whichever is higher
	Entries  int        `json:"entries"`    // number of verified entries
	// Known is the last entry that is known to be committed. Later entries were replayed
	// too, but may never have been acknowledged.
	Known    uint64          `json:"known_committed_index"`
	Snapshot *SnapshotReport `json:"snapshot,omitempty"` // with which the replay began
	Voters   []string        `json:"voters"`
	Applied  uint64          `json:"applied_index"`
	Time     int64           `json:"log_time_ms"`
	Digest   string          `json:"digest"` // 16 hex digits, of the state at Applied
	machine.Totals
}

// SnapshotReport describes one snapshot on disk.
type SnapshotReport struct {
	ID    string `json:"id"`
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	Bytes int64  `json:"bytes"`
}

// Comparison holds the digests of one group's replicas, in the order of Report.Replicas, at an entry that all of them have.
type Comparison struct {
	Group   int      `json:"group"`
	Index   uint64   `json:"index"`
	Digests []string `json:"digests"`
}

var groupFolder = regexp.MustCompile(`^[0-9]{2}$`)

type inspection struct {
	report   *Report
	replicas []*storedReplica
	// salvage is for a recovery. A group that has halted with a panic is read up to that entry, and evicted events are not checked.
	salvage bool
	partial bool // a log whose end is corrupt or missing is read up to there
}

type storedReplica struct {
	dir    string
	label  string // prefixes problems if there are several replicas
	lock   *disk.DirLock
	groups []*storedGroup
}

type storedGroup struct {
	no     int
	groups int // not counting group 0
	dir    string

	stores *store.Stores
	log    *store.SealedLog
	snaps  []*storedSnapshot // valid ones, newest first
	marks  []entryMark       // of each readable entry, from the index first on
	first  uint64
	config raft.Configuration

	report   GroupReport
	m        machine.Machine // the state at report.Applied; nil if the replay has failed
	problems []string
	panicked error // why the last replay ended, if that was a panic
	warnings []string
	partial  bool // as in inspection
}

func (in *inspection) open(dir string) error {
	r := &storedReplica{dir: dir}
	names, err := groupFolders(dir)
	if err != nil {
		return err
	}
	r.lock, err = disk.LockDir(dir)
	if err != nil {
		return err
	}
	in.replicas = append(in.replicas, r)
	for _, err := range []error{CheckFinished(dir), CheckQuarantine(dir)} {
		if err != nil {
			in.problem("%v", err)
		}
	}
	for i, name := range names {
		if no, _ := strconv.Atoi(name); no != i {
			in.problem("%s: the directory of group %d is missing", dir, i)
			break
		}
		r.groups = append(r.groups, &storedGroup{no: i, groups: max(len(names)-1, 1), dir: filepath.Join(dir, "groups", name), partial: in.partial})
	}
	return nil
}

// groupFolders must precede disk.LockDir, which would create a missing directory.
func groupFolders(dir string) ([]string, error) {
	list, err := os.ReadDir(filepath.Join(dir, "groups"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("usher: %s is not a data directory: it has no subdirectory %q", dir, "groups")
	}
	if err != nil {
		return nil, fmt.Errorf("usher: %w", err)
	}
	var names []string
	for _, e := range list {
		if e.IsDir() && groupFolder.MatchString(e.Name()) {
			names = append(names, e.Name())
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("usher: %s is not a data directory: it contains no group", dir)
	}
	return names, nil
}

// readReplica fails only if ctx ends.
func (in *inspection) readReplica(ctx context.Context, r *storedReplica) error {
	if len(in.replicas) > 1 {
		r.label = filepath.Base(r.dir) + ", "
	}
	rep := ReplicaReport{Dir: r.dir}
	for _, g := range r.groups {
		if err := g.inspect(ctx, in.salvage); err != nil {
			return err
		}
		for _, p := range g.problems {
			in.problem("%sgroup %d: %s", r.label, g.no, p)
		}
		rep.Groups = append(rep.Groups, g.report)
	}
	in.report.Replicas = append(in.report.Replicas, rep)
	return nil
}

func (in *inspection) problem(format string, args ...any) {
	in.report.Problems = append(in.report.Problems, fmt.Sprintf(format, args...))
}

func (in *inspection) close() {
	for _, r := range in.replicas {
		for _, g := range r.groups {
			if g.stores != nil {
				_ = g.stores.Close() // opened for reading, so no data can be lost
			}
		}
		_ = r.lock.Close()
	}
}

// inspect fails only if ctx ends.
func (g *storedGroup) inspect(ctx context.Context, salvage bool) error {
	g.report.Group = g.no
	g.report.Voters = []string{}

	g.readSnapshots()
	g.openLog()
	if err := g.readEntries(ctx); err != nil {
		return err
	}
	g.checkEnds()

	m, err := g.replay(ctx, g.report.Last)
	if salvage && g.panicked != nil {
		m, err = g.replayUpToPanic(ctx)
	}
	if m == nil || err != nil {
		return err
	}
	g.m = m

	check := m.Check
	if salvage {
		check = m.CheckLive
	}
	if err := machine.CatchPanic(check); err != nil {
		g.problem("an invariant is violated: %v", err)
	}
	g.report.Time = m.Now()
	g.report.Digest = machine.HexDigest(m.Digest())
	g.report.Totals = machine.TotalsOf(m)
	g.report.Voters = g.voters()
	return nil
}

func (g *storedGroup) warn(format string, args ...any) {
	g.warnings = append(g.warnings, fmt.Sprintf(format, args...))
}

func (g *storedGroup) problem(format string, args ...any) {
	g.problems = append(g.problems, fmt.Sprintf(format, args...))
}
