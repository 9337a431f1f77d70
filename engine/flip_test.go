package engine_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// smallDirectory is a data directory with every kind of file, and with one hold in a snapshot and one in the log.
type smallDirectory struct {
	files fstest.MapFS
	event string
	holds []string
	state string
}

func newSmallDirectory(t *testing.T, logStore engine.LogStore) *smallDirectory {
	e, event := open(t, engine.Config{Dir: t.TempDir(), Groups: 1})
	d := &smallDirectory{files: fstest.MapFS{}, event: event, holds: []string{hold(t, e, event, "A-1").HoldID}}
	var backup bytes.Buffer
	noError(t, e.Backup(t.Context(), &backup))
	dir := filepath.Join(t.TempDir(), "data")
	must(engine.Restore(t.Context(), bytes.NewReader(backup.Bytes()), dir, engine.RestoreOptions{LogStore: logStore}))(t) // it writes snapshots
	e = must(engine.Open(t.Context(), engine.Config{Dir: dir}))(t)
	d.holds = append(d.holds, hold(t, e, event, "A-2").HoldID)
	d.state = d.stateOf(t, e)
	noError(t, e.Close())
	noError(t, disk.WriteJSON(filepath.Join(dir, inspect.SuspensionFile), raftfsm.OtherClusterError{})) // one that has ended
	noError(t, disk.WriteJSON(filepath.Join(dir, "groups", "01", "unapplied.json"), map[string]int{"from": 1000}))
	noError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		if filepath.Ext(name) == ".wal" {
			data = data[:usedBytes(data)+512] // the preallocated rest would make each copy slow
		}
		d.files[name] = &fstest.MapFile{Data: data}
		return err
	}))
	return d
}

func usedBytes(data []byte) int { return len(bytes.TrimRight(data, "\x00")) }

func (d *smallDirectory) stateOf(t *testing.T, e *engine.Engine) string {
	seats := must(e.SeatMap(t.Context(), d.event, 0))(t)
	state := fmt.Sprint(seats.Packed, seats.Version, seats.Epoch)
	for _, id := range d.holds {
		h := must(e.HoldByID(t.Context(), id))(t)
		state += fmt.Sprint(h.Status, h.FencingToken, h.ExpiresAt)
	}
	return state
}

// flip starts a node on a copy in which one bit differs. The node must have the same state, or else both it and `usher check` must
// name the file. A node can do without time.json and its spare, so only the check may complain about those files.
func (d *smallDirectory) flip(t *testing.T, name string, at int) {
	dir := t.TempDir()
	defer os.RemoveAll(dir)
	noError(t, os.CopyFS(dir, d.files))
	path := filepath.Join(dir, name)
	data := bytes.Clone(d.files[name].Data)
	data[at] ^= 1 << (at % 8)
	noError(t, os.WriteFile(path, data, 0o600))

	problems := strings.Join(must(inspect.Folders(t.Context(), dir))(t).Problems, "\n")
	e, err := engine.Open(t.Context(), engine.Config{Dir: dir})
	if err != nil {
		if !errors.Is(err, engine.ErrDamaged) || !strings.Contains(err.Error(), path) || !strings.Contains(problems, path) {
			t.Fatalf("byte %d of %s: the node says %q, and the check %q", at, name, err, problems)
		}
		return
	}
	defer e.Close()
	if state := d.stateOf(t, e); state != d.state || problems != "" && !strings.Contains(name, "time.json") {
		t.Fatalf("byte %d of %s: the node has %s, and had %s; the check says %q", at, name, state, d.state, problems)
	}
}

// TestFlippedBitInEachFile flips one bit of each file. Package store tries every byte of the logs and votes.
func TestFlippedBitInEachFile(t *testing.T) {
	t.Parallel()
	for _, logStore := range []engine.LogStore{engine.LogStoreWAL, engine.LogStoreBolt} {
		t.Run(string(logStore), func(t *testing.T) {
			t.Parallel()
			d := newSmallDirectory(t, logStore)
			for name, file := range d.files {
				d.flip(t, name, min(len(file.Data)/2, 64)) // in a bbolt file, byte 64 is the number of a transaction
			}
		})
	}
}

func TestCorruptLastAppendIsLeftOutOnlyOnRequest(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e, event := open(t, engine.Config{Dir: dir, Groups: 1})
	hold(t, e, event, "A-1")
	claim(t, e, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-2"}, HolderID: "the-last-holder"})
	noError(t, e.Close())

	path := must(filepath.Glob(filepath.Join(dir, "groups", "01", "wal", "*.wal")))(t)[0]
	data := must(os.ReadFile(path))(t)
	data[bytes.Index(data, []byte("the-last-holder"))] ^= 3
	noError(t, os.WriteFile(path, data, 0o600))

	_, err := engine.Open(t.Context(), engine.Config{Dir: dir})
	if !errors.Is(err, engine.ErrDamaged) || !strings.Contains(err.Error(), path) || !strings.Contains(err.Error(), "--allow-partial") {
		t.Errorf("the node says: %v", err)
	}
	recovered := filepath.Join(t.TempDir(), "data")
	wantIs(t, "a plain recovery", errOf(engine.Recover(t.Context(), dir, recovered, engine.RestoreOptions{})), engine.ErrDamaged)
	report := must(engine.RecoverWith(t.Context(), dir, recovered, engine.RestoreOptions{}, engine.BackupSource{AllowPartial: true}))(t)
	if !strings.Contains(fmt.Sprint(report.Warnings), path) || !bytes.Equal(must(os.ReadFile(path))(t), data) {
		t.Errorf("the file has changed, or the warnings do not name it: %q", report.Warnings)
	}
	wantHeld(t, start(t, engine.Config{Dir: recovered}), []string{event}, 1, 0)
}

// The first erasure reads the oldest event from the directory's archive, outside the replica's lock.
func TestFlippedBitInTheArchiveStopsTheNode(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can open an unlinked file")
	}
	t.Parallel()
	clock := enginetest.NewClock(time.Now())
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock}
	e, _ := open(t, cfg)
	noError(t, e.Close())
	clock.Advance(40 * 24 * time.Hour)
	e = must(engine.Open(t.Context(), cfg))(t)
	defer e.Close()
	enginetest.Drain(t, e)
	for _, link := range must(filepath.Glob("/proc/self/fd/*"))(t) {
		if target, _ := os.Readlink(link); strings.HasPrefix(target, filepath.Join(cfg.Dir, "groups", "00", "archive")) {
			data := must(os.ReadFile(link))(t)
			data[len(data)/2] ^= 1
			noError(t, os.WriteFile(link, data, 0o600))
		}
	}
	erase := engine.EraseRequest{Email: "ada@example.org"}
	if _, err := e.Admin().Erase(t.Context(), erase); !errors.Is(err, engine.ErrHalted) {
		t.Fatalf("the erasure got: %v", err)
	}
	<-e.Done()
	_ = e.Close() // it may report the corruption again
	must(start(t, cfg).Admin().Erase(t.Context(), erase))(t)
}
