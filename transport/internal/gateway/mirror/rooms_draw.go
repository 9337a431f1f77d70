package mirror

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
)

// The result of a waiting room's draw is published in cacheable chunks. A gateway reads its followers' new positions from them,
// instead of asking a node about each ticket.

const chunksAtOnce = 32

// DrawSource is a RoomSource that also has the published draws.
type DrawSource interface {
	// DrawChunk returns the chunk at a [progress.Document.ChunkPath], or nil if it is unavailable.
	DrawChunk(ctx context.Context, path string) []byte
}

func (f *ticketFollower) awaitsChunk() bool { return f.due == drawn && f.state == engine.QueueLobby }

// startDrawLookup looks up drawn positions in the background, at most one batch for each poll, so that their websocket messages
// do not delay those about admissions. The caller holds mu.
func (r *room) startDrawLookup() {
	if r.lookingUp {
		return
	}
	r.lookingUp = true
	doc := r.doc

	byChunk := map[int][]*ticketFollower{}
	batchSize := 0
	for _, f := range r.followers {
		if f.awaitsChunk() {
			chunk := progress.ChunkOf(f.number)
			byChunk[chunk] = append(byChunk[chunk], f)
			batchSize++
			if batchSize == maxBatch {
				break
			}
		}
	}
	r.mirror.running.Go(func() {
		r.lookUpDraw(doc, byChunk)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.lookingUp = false
	})
}

func (r *room) lookUpDraw(doc *progress.Document, byChunk map[int][]*ticketFollower) {
	ctx, cancel := context.WithTimeout(r.ctx, callTimeout)
	defer cancel()
	src, _ := r.mirror.RoomSource.(DrawSource)
	var reads errgroup.Group
	reads.SetLimit(chunksAtOnce)
	for chunk, followers := range byChunk {
		reads.Go(func() error {
			r.takeChunk(doc.DrawID, readChunk(ctx, src, doc, chunk), followers)
			return nil
		})
	}
	_ = reads.Wait() // none fails
}

func readChunk(ctx context.Context, src DrawSource, doc *progress.Document, chunk int) []byte {
	firstTicket := uint32(chunk)*progress.ChunkTickets + 1 // tickets are numbered from 1
	path := doc.ChunkPath(firstTicket)
	if src == nil || path == "" || ctx.Err() != nil {
		return nil
	}
	return src.DrawChunk(ctx, path)
}

func (r *room) takeChunk(drawID string, chunk []byte, followers []*ticketFollower) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range followers {
		switch position := progress.DrawnPlace(chunk, f.number); {
		case !f.awaitsChunk(): // it has changed meanwhile
		case position == 0 || r.doc.DrawID != drawID: // the chunk lacks the ticket, or belongs to another draw
			f.due = paced
		default:
			f.state = engine.QueueWaiting
			f.position.Drawn = position
			f.fetched = nil
			f.due = current
			r.revision++
		}
	}
}
