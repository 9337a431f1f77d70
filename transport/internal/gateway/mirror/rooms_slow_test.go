//go:build slow

package mirror

import (
	"bytes"
	"errors"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestARestore also gives the number of a lost ticket to another holder, whose place the lost one's follower must not get.
func TestARestore(t *testing.T) {
	w := newRoomWorld(t, enginetest.OpenOnDisk(t))
	kept := w.queueUp(2)[1]
	var backup bytes.Buffer
	must(0, w.engine.Backup(t.Context(), &backup))
	for range 10 { // the restored room has a lower version
		w.set(engine.RoomChange{MaxActive: new(2)})
	}
	subs := w.follow(kept, w.queueUp(1)[0])
	enginetest.Eventually(t, "the mirror has a document", func() bool { return !subs[1].Ahead(subs[1].n) })

	dir := filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(t.Context(), bytes.NewReader(backup.Bytes()), dir, engine.RestoreOptions{}))
	w.engine = enginetest.OpenOnDisk(t, enginetest.WithConfig(engine.Config{Dir: dir}))
	w.use(sourceOf(w.engine))
	heir := w.follow(w.queueUp(1)...)[0]
	enginetest.Eventually(t, "the mirror shows the backup", func() bool {
		_, err := subs[1].Place(t.Context(), subs[1].n)
		return errors.Is(err, engine.ErrUnknownTicket) && !subs[0].Ahead(subs[0].n) && !heir.Ahead(heir.n)
	})
	w.same(subs[0], heir)
	if heir.Number(heir.n) != 3 || subs[1].Number(subs[1].n) != 3 {
		t.Error("the two tickets do not share a number")
	}
}
