package replicas

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/store"
)

func wanted(dir string, change func(*DirSettings)) *DirSettings {
	w := &DirSettings{Dir: dir, Logger: slog.New(slog.DiscardHandler)}
	if change != nil {
		change(w)
	}
	return w
}

// wantMismatch expects an error about one field.
func wantMismatch(t *testing.T, err error, field string) {
	t.Helper()
	var m *invalid.FieldError
	if !errors.As(err, &m) || m.Field != field {
		t.Errorf("got %v, want a mismatch of %s", err, field)
	}
}

// TestLoad: a new directory gets the wanted settings, and keeps them.
func TestLoad(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	made, err := loadIdentity(wanted(dir, func(w *DirSettings) {
		w.Replicas = 3
		w.Groups = 5
		w.LogStore = store.Bolt
	}))
	if err != nil || !slices.Equal(made.NodeIDs, []string{"replica-0", "replica-1", "replica-2"}) || made.Groups != 5 || made.LogStore != store.Bolt {
		t.Fatalf("made %+v, %v", made, err)
	}
	again, err := loadIdentity(wanted(dir, nil))
	if err != nil || !slices.Equal(again.NodeIDs, made.NodeIDs) || again.Groups != 5 || again.LogStore != store.Bolt {
		t.Errorf("read %+v, %v", again, err)
	}
	for field, change := range map[string]func(*DirSettings){
		"Replicas": func(w *DirSettings) { w.Replicas = 1 }, "Groups": func(w *DirSettings) { w.Groups = 6 }, "LogStore": func(w *DirSettings) { w.LogStore = store.WAL },
	} {
		_, err := loadIdentity(wanted(dir, change))
		wantMismatch(t, err, field)
	}
}

// TestLoadRefuses: invalid settings leave no identity behind.
func TestLoadRefuses(t *testing.T) {
	dir := t.TempDir()
	for field, change := range map[string]func(*DirSettings){
		"Replicas": func(w *DirSettings) { w.Replicas = 2 }, "Groups": func(w *DirSettings) { w.Groups = 65 }, "LogStore": func(w *DirSettings) { w.LogStore = "paper" },
	} {
		_, err := loadIdentity(wanted(dir, change))
		wantMismatch(t, err, field)
	}
	if names, err := os.ReadDir(dir); err != nil || len(names) > 0 {
		t.Errorf("left are %v, %v", names, err)
	}
}

// TestLostIdentity: logs without an identity are damage, and so is an invalid identity.
func TestLostIdentity(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "groups"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := loadIdentity(wanted(dir, nil)); !errors.Is(err, disk.ErrDamaged) {
		t.Errorf("logs without an identity: %v", err)
	}
	for _, text := range []string{"", "{}", `{"node_ids":["../x"],"groups":1,"log_store":"wal"}`, `{"node_ids":["a"],"groups":65,"log_store":"wal"}`} {
		if err := os.WriteFile(filepath.Join(dir, identityFile), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := loadIdentity(wanted(dir, nil)); !errors.Is(err, disk.ErrDamaged) || strings.Contains(err.Error(), "nil") {
			t.Errorf("%q is an identity, or the error does not say what is wrong: %v", text, err)
		}
	}
}

// TestLoadMember: a node that has never been in a cluster takes the configured name. Once it was in
// one, it keeps its name.
func TestLoadMember(t *testing.T) {
	dir := t.TempDir()
	as := func(name string) *DirSettings { return wanted(dir, func(w *DirSettings) { w.NodeID = name }) }
	first, err := loadMember(as("n1"))
	if err != nil || first.NodeIDs[0] != "n1" || first.Member.Voters != 3 || first.Member.Incarnation.IsZero() {
		t.Fatalf("made %+v, %v", first, err)
	}
	id, err := loadMember(as("n2"))
	if err != nil || id.NodeIDs[0] != "n2" || id.Member.Incarnation == first.Member.Incarnation {
		t.Fatalf("before it was in a cluster: %+v, %v", id, err)
	}
	id.Member.Cluster[0] = 1
	if err := id.Save(dir); err != nil {
		t.Fatal(err)
	}
	_, err = loadMember(as("n3"))
	wantMismatch(t, err, "Cluster.NodeID")
	if again, err := loadMember(wanted(dir, func(w *DirSettings) {
		w.Groups = 3
		w.Voters = 5
	})); err != nil || again.NodeIDs[0] != "n2" || again.Groups != defaultGroups || again.Member.Voters != 3 {
		t.Errorf("settings for new folders changed one: %+v, %v", again, err)
	}
}

// TestReplicasStayAlone: a directory with several replicas cannot join a cluster.
func TestReplicasStayAlone(t *testing.T) {
	dir := t.TempDir()
	if _, err := loadIdentity(wanted(dir, func(w *DirSettings) { w.Replicas = 3 })); err != nil {
		t.Fatal(err)
	}
	_, err := loadMember(wanted(dir, nil))
	wantMismatch(t, err, "Cluster")
}

// TestSplit: the nodes of a split directory belong to one cluster, also if the first call was interrupted.
func TestSplit(t *testing.T) {
	dir := t.TempDir()
	split := func() (members []Membership) {
		t.Helper()
		ids, err := Split(dir, 3)
		if err != nil || !slices.Equal(ids, []string{"node-1", "node-2", "node-3"}) {
			t.Fatalf("got %v, %v", ids, err)
		}
		for i, id := range ids {
			own, err := loadMember(&DirSettings{Dir: filepath.Join(dir, id), NodeID: id, Logger: slog.New(slog.DiscardHandler)})
			if err != nil || own.Member.Cluster.IsZero() || own.Member.Incarnation != own.Member.Founders[i].Incarnation {
				t.Fatalf("%s: %+v, %v", id, own, err)
			}
			members = append(members, *own.Member)
		}
		return members
	}
	first := split()
	if err := os.RemoveAll(filepath.Join(dir, "node-3")); err != nil {
		t.Fatal(err)
	}
	if again := split(); !reflect.DeepEqual(again, first) || first[0].Cluster != first[2].Cluster {
		t.Errorf("got %+v, and before that %+v", again, first)
	}

	// Once the cluster has logs, a node without its own must not start.
	if err := errors.Join(os.Mkdir(filepath.Join(dir, "node-2", "groups"), 0o700), os.RemoveAll(filepath.Join(dir, "node-1"))); err != nil {
		t.Fatal(err)
	}
	if !split()[0].Used {
		t.Error("a node that has lost its logs counts as new")
	}
	_, err := Split(dir, 5)
	wantMismatch(t, err, "Replicas")
}
