package mirror

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/internal/serving"
)

// withDraw is the link of a world with its published draw. arrives is called for each chunk, and can drop it.
type withDraw struct {
	*roomWorld
	arrives func(chunk int) bool
}

func (s withDraw) DrawChunk(ctx context.Context, path string) []byte {
	segments := strings.Split(path, "/")
	chunk := must(strconv.Atoi(segments[7]))
	if data := must(serving.Of(s.engine).DrawChunk(ctx, segments[3], segments[6], chunk)); s.arrives(chunk) {
		return data
	}
	return nil
}

func opensSoon(s *engine.EventSpec) {
	s.Series = "tour"
	s.OnsaleAt = new(time.Now().Truncate(time.Minute).Add(5 * time.Second))
}

func TestDrawnPlacesComeFromChunks(t *testing.T) {
	for missing, fetched := range map[int]int64{-1: 0, 1: progress.ChunkTickets} {
		withRoomWorld(t, func(w *roomWorld) {
			w.mirrorOf(withDraw{w, func(chunk int) bool { return chunk != missing }})
			second := enginetest.Hall(w.T, w.engine, opensSoon, withRoom, func(s *engine.EventSpec) { s.EventDate = "2099-12-30" })
			w.set(engine.RoomChange{State: new("paused")})
			subs := w.follow(slices.Concat(w.queueUp(1500), w.join(700, engine.JoinRequest{Tier: "gold", Nights: []string{second}}))...)
			advance(time.Second)
			w.same(subs[0])
			w.positions.Store(0)
			advance(8 * time.Second)
			w.same(subs...)
			if w.positions.Load() != fetched || subs[0].position().Drawn == 0 {
				w.Errorf("without chunk %d, %d places were fetched, want %d: %+v", missing, w.positions.Load(), fetched, subs[0].position())
			}
			w.set(engine.RoomChange{State: new("open")})
			advance(2 * time.Second)
			w.same(subs...)
		}, opensSoon)
	}
}

func TestALateChunkTakesNothingBack(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		arrive := make(chan bool)
		w.mirrorOf(withDraw{w, func(int) bool { return <-arrive }})
		subs := w.follow(w.queueUp(10)...)
		advance(7 * time.Second)
		must(0, w.engine.LeaveQueue(w.Context(), subs[3].ticket))
		w.set(engine.RoomChange{MaxActive: new(4)})
		advance(time.Second)
		arrive <- true
		advance(0)
		w.same(subs...)
	}, opensSoon)
}
