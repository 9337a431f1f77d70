package replicas

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/store"
)

const (
	defaultGroups = 8
	identityFile  = inspect.IdentityFile
)

// Identity holds what was fixed when the data directory was first used. It is stored in engine.json, without which no node can
// continue the directory's logs.
type Identity struct {
	NodeIDs  []string   `json:"node_ids"`
	Groups   int        `json:"groups"` // the groups of events, not counting group 0
	LogStore store.Kind `json:"log_store"`
	// RenameTo is set while a rename is in progress.
	RenameTo string `json:"rename_to,omitempty"`
	// Member is nil for a single node.
	Member *Membership `json:"member,omitempty"`

	lacksChecksum bool // an earlier release wrote the file
}

// DirSettings is what the engine's configuration asks of the data directory. A zero field accepts what the directory has.
type DirSettings struct {
	Dir      string
	Replicas int
	Groups   int
	LogStore store.Kind
	Logger   *slog.Logger
	// Name returns the id of the i-th of several replicas in a new directory; nil means replicaID.
	Name func(i int) string

	// For a node of a cluster.
	NodeID string
	Voters int
}

// loadIdentity checks the directory's identity against want, or creates one. The caller must have locked the directory. The error
// is an *invalid.FieldError, disk.ErrDamaged or one of the file system.
func loadIdentity(want *DirSettings) (*Identity, error) {
	id, err := readIdentity(want.Dir)
	if err != nil {
		return nil, err
	}
	if id == nil {
		return makeIdentity(want)
	}
	replicas := max(want.Replicas, 1)
	switch {
	case want.Replicas != 0 && replicas != len(id.NodeIDs):
		return nil, input.Invalid("Replicas", "must be %d, not %d: %s was created with that number", len(id.NodeIDs), replicas, want.Dir)
	case want.Groups != 0 && want.Groups != id.Groups:
		return nil, input.Invalid("Groups", "must be %d, not %d: %s was created with that number", id.Groups, want.Groups, want.Dir)
	case want.LogStore != "" && want.LogStore != id.LogStore:
		return nil, input.Invalid("LogStore", "must be %q, not %q: %s was created with that log store", id.LogStore, want.LogStore, want.Dir)
	}
	return id, nil
}

func makeIdentity(want *DirSettings) (*Identity, error) {
	if err := want.Check(); err != nil {
		return nil, err
	}
	id := &Identity{Groups: cmp.Or(want.Groups, defaultGroups), LogStore: cmp.Or(want.LogStore, store.WAL)}
	if want.Replicas > 1 {
		name := replicaID
		if want.Name != nil {
			name = want.Name
		}
		for i := range want.Replicas {
			id.NodeIDs = append(id.NodeIDs, name(i))
		}
	} else {
		id.NodeIDs = []string{FreshNodeID()}
	}
	return id, id.Save(want.Dir)
}

// readIdentity returns nil if the directory is new.
func readIdentity(dir string) (*Identity, error) {
	id, err := readIdentityFile(dir)
	if id == nil && err == nil && hasData(dir) {
		return nil, fmt.Errorf("%w: %s is missing, but the directory has logs. Restore the file: a node with a new identity cannot continue them", disk.ErrDamaged, filepath.Join(dir, identityFile))
	}
	return id, err
}

// readIdentityFile returns nil if there is no file. It completes an interrupted rename.
func readIdentityFile(dir string) (*Identity, error) {
	path := filepath.Join(dir, identityFile)
	raw, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("usher: %w", err)
	}
	var id Identity
	hasChecksum, err := disk.DecodeJSON(raw, &id)
	if err == nil && !id.isValid() {
		err = errors.New("a node's name, the number of groups or the log store is not valid")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s cannot be used: %w", disk.ErrDamaged, path, err)
	}

	if id.RenameTo != "" {
		return &id, id.rename(dir, id.RenameTo)
	}
	id.lacksChecksum = !hasChecksum
	return &id, nil
}

// addChecksum rewrites an identity file that has no checksum. Its number of groups could be corrupt, so that is first checked
// against the logs.
func (id *Identity) addChecksum(dir string) error {
	if !id.lacksChecksum {
		return nil
	}

	// Several replicas keep their logs in subdirectories.
	for _, replica := range []string{dir, filepath.Join(dir, replicaID(0))} {
		if surplus, _ := store.HasState(store.GroupDir(replica, id.Groups+1)); surplus {
			return disk.Damaged(filepath.Join(dir, identityFile), fmt.Errorf("it has %d groups, but the directory has more", id.Groups))
		}
	}
	return id.Save(dir)
}

// rename renames a single node. The name is both in the identity and in each group's Raft configuration, and a group gets no
// leader if they differ. So it is first saved as RenameTo, and the next start finishes the work after a crash.
func (id *Identity) rename(dir, to string) error {
	id.RenameTo = to
	if err := id.Save(dir); err != nil {
		return err
	}
	if err := backup.RenameVoter(dir, id.Groups, id.LogStore, to); err != nil {
		return fmt.Errorf("usher: the node of %s could not be renamed to %q: %w", dir, to, err)
	}
	id.NodeIDs = []string{to}
	id.RenameTo = ""
	return id.Save(dir)
}

// hasData reports whether a node has worked in the directory. The identity is written before
// anything else.
func hasData(dir string) bool {
	for _, name := range []string{"groups", replicaID(0)} {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return true
		}
	}
	return false
}

// replicaID is a replica's default name, which also names its subdirectory.
func replicaID(i int) string { return fmt.Sprintf("replica-%d", i) }

func (id *Identity) isValid() bool {
	for _, n := range id.NodeIDs {
		if !IsNodeID(n) {
			return false
		}
	}
	groupsInRange := 1 <= id.Groups && id.Groups <= MaxGroups
	knownStore := id.LogStore == store.WAL || id.LogStore == store.Bolt
	return len(id.NodeIDs) > 0 && groupsInRange && knownStore
}

func IsNodeID(n string) bool { return chart.IsID(n) && strings.Trim(n, ".") != "" }

func FreshNodeID() string {
	var b [6]byte
	rand.Read(b[:])
	return "node-" + hex.EncodeToString(b[:])
}

func (want *DirSettings) Check() error {
	switch {
	case want.Groups < 0 || want.Groups > MaxGroups:
		return input.Invalid("Groups", "must be 1 to 64, not %d", want.Groups)
	case want.LogStore != "" && want.LogStore != store.WAL && want.LogStore != store.Bolt:
		return input.Invalid("LogStore", "must be %q or %q, not %q", store.WAL, store.Bolt, want.LogStore)
	case !slices.Contains([]int{0, 1, 3, 5}, want.Replicas):
		return input.Invalid("Replicas", "must be 1, 3 or 5, not %d", want.Replicas)
	}
	return nil
}

func (id *Identity) Save(dir string) error {
	if err := disk.MakeDir(dir); err != nil {
		return fmt.Errorf("usher: data directory: %w", err)
	}
	if err := disk.WriteJSON(filepath.Join(dir, identityFile), id); err != nil {
		return fmt.Errorf("usher: data directory: %w", err)
	}
	return nil
}
