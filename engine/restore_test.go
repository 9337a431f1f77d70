package engine_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

func backupOf(t testing.TB, e *engine.Engine) []byte {
	t.Helper()
	var b bytes.Buffer
	eventually(t, "a backup", func() bool { // a backup fails while a group changes its leader
		b.Reset()
		err := e.Backup(t.Context(), &b)
		if err != nil && !errors.Is(err, engine.ErrNoQuorum) {
			t.Fatal(err)
		}
		return err == nil
	})
	return b.Bytes()
}

// restore opens an engine from a backup.
func restore(t testing.TB, raw []byte, o engine.RestoreOptions) (*engine.Engine, engine.Config) {
	t.Helper()
	cfg := engine.Config{Dir: filepath.Join(t.TempDir(), "restored")}
	must(engine.Restore(t.Context(), bytes.NewReader(raw), cfg.Dir, o))(t)
	return start(t, cfg), cfg
}

func seatMap(t testing.TB, e *engine.Engine, id string) *engine.SeatMap {
	t.Helper()
	return must(e.SeatMap(t.Context(), id, 0))(t)
}

// TestRestore: everything in a backup continues in another data directory. Later changes are missing, and
// new ids and tokens cannot be confused with those of the lost changes.
func TestRestore(t *testing.T) {
	t.Parallel()
	for name, cfg := range map[string]engine.Config{"one node": {Groups: 2}, "three replicas": {Groups: 2, Replicas: 3}} {
		t.Run(name, func(t *testing.T) { restoreOf(t, cfg) })
	}
}

func restoreOf(t *testing.T, cfg engine.Config) {
	ctx := t.Context()
	e, id := open(t, cfg)
	nights := []string{id}
	for _, day := range []string{"2094-06-01", "2094-06-02", "2094-06-03"} {
		series := ""
		if day > "2094-06-01" {
			series = "run"
		}
		ev := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: day, ChartID: "small", Series: series, IdempotencyKey: day}))(t)
		nights = append(nights, ev.EventID)
	}
	held := hold(t, e, id, "A-1")
	sold := hold(t, e, id, "A-2")
	loose := hold(t, e, id, "A-3")
	booking := book(t, e, sold)
	stay := must(e.Hold(ctx, keyed(engine.HoldRequest{Items: items(nights, "C-1", "C-2"), HolderID: "ada"})))(t)
	once := engine.HoldRequest{EventID: id, SeatIDs: []string{"B-1"}, HolderID: "bob", IdempotencyKey: "once"}
	first := must(e.Hold(ctx, once))(t)
	must(e.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"B-9"}, Reason: "camera"}))(t)
	before := map[string]*engine.SeatMap{}
	for _, n := range nights {
		before[n] = seatMap(t, e, n)
	}
	raw := backupOf(t, e)

	// These changes after the backup are lost.
	lost := hold(t, e, id, "A-4")
	lostBooking := book(t, e, loose)
	later := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2094-07-01", ChartID: "small", IdempotencyKey: "later"}))(t)
	lostLater := hold(t, e, later.EventID, "A-1")

	r, cfg := restore(t, raw, engine.RestoreOptions{})
	for _, n := range nights {
		is := seatMap(t, r, n)
		was := before[n]
		if was.Version != is.Version || !bytes.Equal(was.Packed, is.Packed) || was.Epoch == is.Epoch || is.Epoch == "" {
			t.Errorf("%s: version %d of %s, was %d of %s", n, is.Version, is.Epoch, was.Version, was.Epoch)
		}
		if _, err := r.Watch(ctx, n, engine.Cursor{Epoch: was.Epoch, Version: was.Version}); !errors.Is(err, engine.ErrEpochChanged) {
			t.Errorf("%s: who watched goes on: %v", n, err)
		}
	}
	if h, err := r.Extend(ctx, engine.ExtendRequest{HoldID: held.HoldID, FencingToken: held.FencingToken, TTL: time.Minute}); err != nil || h.FencingToken != held.FencingToken {
		t.Errorf("extending an old hold: %+v, %v", h, err)
	}
	if b := book(t, r, held); b.HoldID != held.HoldID {
		t.Errorf("booking an old hold: %+v", b)
	}
	if b, err := r.Book(ctx, bookRequest(stay, "")); err != nil || len(b.Items) != 4 {
		t.Errorf("booking an old stay: %+v, %v", b, err)
	}
	if b, err := r.BookingByID(ctx, booking.BookingID); err != nil || b.Status != engine.BookingBooked {
		t.Errorf("an old booking: %+v, %v", b, err)
	}
	if again, err := r.Hold(ctx, once); err != nil || again.HoldID != first.HoldID || again.FencingToken != first.FencingToken {
		t.Errorf("an old key: %+v, %v, was %+v", again, err, first)
	}
	if ev, err := r.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2094-06-01", ChartID: "small", IdempotencyKey: "2094-06-01"}); err != nil || ev.EventID != nights[1] {
		t.Errorf("an event is made again: %+v, %v", ev, err)
	}

	// The numbers of lost holds are used again, with other ids and tokens.
	one, two := hold(t, r, id, "B-3"), hold(t, r, id, "A-4")
	for _, h := range []engine.Hold{one, two} {
		if h.FencingToken <= lost.FencingToken || h.FencingToken < 1<<32 || h.HoldID == lost.HoldID {
			t.Errorf("a new hold is %+v, the old cluster gave %+v", h, lost)
		}
	}
	wantIs(t, "a hold that is lost", errOf(r.HoldByID(ctx, lost.HoldID)), engine.ErrUnknownHold)
	wantIs(t, "a booking that is lost", errOf(r.BookingByID(ctx, lostBooking.BookingID)), engine.ErrUnknownBooking)
	if b := book(t, r, one); b.BookingID == lostBooking.BookingID {
		t.Error("two bookings have one id")
	}
	wantIs(t, "an event that is lost", errOf(r.Event(ctx, later.EventID)), engine.ErrUnknownEvent)
	anew, err := r.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2094-07-01", ChartID: "small", IdempotencyKey: "later"})
	if err != nil || anew.Epoch == later.Epoch {
		t.Errorf("made again it has epoch %s, had %s: %v", anew.Epoch, later.Epoch, err)
	}
	if h := hold(t, r, anew.EventID, "A-1"); h.FencingToken <= lostLater.FencingToken || h.HoldID == lostLater.HoldID {
		t.Errorf("its first hold is %+v, the old cluster gave %+v", h, lostLater)
	}

	// The restored engine can be closed, backed up and restored again.
	token := two.FencingToken
	r = reopen(t, r, cfg)
	r, _ = restore(t, backupOf(t, r), engine.RestoreOptions{NodeID: "third", LogStore: engine.LogStoreBolt})
	if s := r.Admin().Status(); s[0].Leader != "third" {
		t.Errorf("%+v", s[0])
	}
	if h := hold(t, r, id, "A-5"); h.FencingToken <= token {
		t.Errorf("token %d after %d", h.FencingToken, token)
	}
	if h, err := r.HoldByID(ctx, two.HoldID); err != nil || h.FencingToken != two.FencingToken {
		t.Errorf("a hold of the second era: %+v, %v", h, err)
	}
	if h, err := r.HoldByID(ctx, first.HoldID); err != nil || h.FencingToken != first.FencingToken {
		t.Errorf("a hold of the first era: %+v, %v", h, err)
	}
}

func TestRestoreRefuses(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	raw := backupOf(t, e)
	ctx := t.Context()
	to := func(dir string, o engine.RestoreOptions) error {
		_, err := engine.Restore(ctx, bytes.NewReader(raw), dir, o)
		return err
	}
	wantInvalid(t, "no folder", to("", engine.RestoreOptions{}), "Dir")
	wantInvalid(t, "a node's name", to(t.TempDir(), engine.RestoreOptions{NodeID: "../x"}), "NodeID")
	wantInvalid(t, "a log of paper", to(t.TempDir(), engine.RestoreOptions{LogStore: "paper"}), "LogStore")
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	other, _ := open(t, cfg)
	wantIs(t, "over a folder with data", to(cfg.Dir, engine.RestoreOptions{}), engine.ErrFolderInUse)
	wantIs(t, "Close", other.Close(), nil)
	raw[len(raw)/2] ^= 1
	dir := filepath.Join(t.TempDir(), "x")
	if err := to(dir, engine.RestoreOptions{}); !errors.Is(err, engine.ErrBadBackup) || !strings.Contains(err.Error(), "at byte ") {
		t.Errorf("a corrupt backup: %v", err)
	}
	wantIs(t, "it left a folder", errOf(os.Stat(dir)), os.ErrNotExist)
	wantIs(t, "a corrupt backup", errOf(engine.VerifyBackup(bytes.NewReader(raw))), engine.ErrBadBackup)
}

// TestRestoreThatStopsHalfway: an incomplete data directory never opens.
func TestRestoreThatStopsHalfway(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 3})
	raw := backupOf(t, e)
	begun := 0
	for reads := range 8 {
		cfg := engine.Config{Dir: filepath.Join(t.TempDir(), "half")}
		file := &dyingFile{ReadSeeker: bytes.NewReader(raw), left: reads}
		if _, err := engine.Restore(t.Context(), file, cfg.Dir, engine.RestoreOptions{}); !errors.Is(err, errDied) {
			if err == nil {
				break // the restore was finished before that many reads
			}
			t.Fatalf("%d reads: %v", reads, err)
		}
		if _, err := os.Stat(cfg.Dir); err != nil {
			continue // the restore had not begun
		}
		begun++
		if half, err := engine.Open(t.Context(), cfg); !errors.Is(err, engine.ErrDamaged) {
			t.Errorf("half a folder opens: %v", err)
			if err == nil {
				_ = half.Close()
			}
		}
	}
	if begun == 0 {
		t.Error("no restore stopped halfway")
	}
}

var errDied = errors.New("the disk died")

// dyingFile returns an error after some reads of its second pass.
type dyingFile struct {
	io.ReadSeeker
	seeks, left int
}

func (f *dyingFile) Seek(off int64, whence int) (int64, error) {
	f.seeks++
	return f.ReadSeeker.Seek(off, whence)
}

func (f *dyingFile) Read(b []byte) (int, error) {
	if f.seeks == 2 {
		f.left--
		if f.left < 0 {
			return 0, errDied
		}
	}
	return f.ReadSeeker.Read(b[:min(len(b), 700)])
}

// TestBackupOneAtATime: a second concurrent backup is refused. An aborted backup leaves nothing behind, and
// the groups continue.
func TestBackupOneAtATime(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	w := &slowWriter{entered: make(chan struct{}), release: make(chan struct{})}
	done := make(chan error)
	go func() { done <- e.Backup(t.Context(), w) }()
	<-w.entered
	wantIs(t, "a second one", e.Backup(t.Context(), io.Discard), engine.ErrOverloaded)
	hold(t, e, id, "A-1") // writes continue while the backup is written
	close(w.release)
	wantIs(t, "broken off", <-done, io.ErrShortWrite)
	if raw := backupOf(t, e); len(raw) == 0 {
		t.Error("empty")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	wantIs(t, "cancelled", e.Backup(ctx, io.Discard), context.Canceled)
	wantIs(t, "Close", e.Close(), nil)
	wantIs(t, "closed", e.Backup(t.Context(), io.Discard), engine.ErrClosed)
}

// slowWriter blocks its first write until release is closed, and then fails.
type slowWriter struct{ entered, release chan struct{} }

func (w *slowWriter) Write([]byte) (int, error) {
	close(w.entered)
	<-w.release
	return 0, io.ErrShortWrite
}

// TestRecover: the last node of a cluster continues alone, in a new data directory.
func TestRecover(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 2, Replicas: 3}
	e, id := open(t, cfg)
	ctx := t.Context()
	held, sold := hold(t, e, id, "A-1"), hold(t, e, id, "A-2")
	booking := book(t, e, sold)
	was := seatMap(t, e, id)
	noError(t, errors.Join(e.AwaitReplicas(ctx), e.Close()))
	one := filepath.Join(cfg.Dir, "replica-1")
	next := engine.Config{Dir: filepath.Join(t.TempDir(), "next")}
	rep := must(engine.Recover(ctx, one, next.Dir, engine.RestoreOptions{NodeID: "last"}))(t)
	if len(rep.Groups) != 3 || len(rep.Voters) != 3 || len(rep.Warnings) == 0 {
		t.Errorf("%+v", rep)
	}
	r := start(t, next)
	if is := seatMap(t, r, id); !bytes.Equal(is.Packed, was.Packed) || is.Epoch == was.Epoch {
		t.Errorf("%+v, was %+v", is, was)
	}
	book(t, r, held)
	if b, err := r.BookingByID(ctx, booking.BookingID); err != nil || b.Status != engine.BookingBooked {
		t.Errorf("%+v, %v", b, err)
	}
	if h := hold(t, r, id, "A-3"); h.FencingToken < 1<<32 {
		t.Errorf("%+v", h)
	}
	wantInvalid(t, "no folder", errOf(engine.Recover(ctx, one, "", engine.RestoreOptions{})), "Dir")
}

// TestReplacedEngineStaysStopped has no cluster, and deletes its only event after the backup, so only the backup ID names it.
func TestReplacedEngineStaysStopped(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	old, first := open(t, cfg)
	file := backupOf(t, old)
	noError(t, old.DeleteEvent(ctx, engine.EventDeletion{EventID: first}))
	event := newEvent(t, old, "2099-06-01")
	copied, _ := restore(t, file, engine.RestoreOptions{})
	restored, _ := restore(t, file, engine.RestoreOptions{Replace: true})
	genuine := serving.Of(restored).Meet()
	forged := genuine
	forged.At++
	for _, l := range []serving.Lineage{serving.Of(copied).Meet(genuine), forged} {
		serving.Of(restored).Meet(serving.Of(old).Meet(l))
		noError(t, errors.Join(old.Ready(), copied.Ready(), restored.Ready()))
	}
	held := hold(t, old, event, "A-1")

	serving.Of(old).Meet(genuine)
	wantIs(t, "a claim", errOf(old.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-2"}, HolderID: "bob"})), engine.ErrOtherCluster)
	wantIs(t, "a booking", errOf(old.Book(ctx, bookRequest(held, ""))), engine.ErrOtherCluster)
	noError(t, old.Close())
	if why, ok := errors.AsType[*engine.OtherClusterError](errOf(engine.Open(ctx, cfg))); !ok || why.ReplacedAt.UnixMilli() != genuine.At {
		t.Errorf("after a restart: %v", why)
	}
	salvage := engine.Config{Dir: t.TempDir()}
	must(engine.Recover(ctx, cfg.Dir, salvage.Dir, engine.RestoreOptions{}))(t)
	readHold(t, start(t, salvage), held.HoldID)
}
