package mirror

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
)

// When a waiting room opens, a draw gives every ticket in its lobby a position. The result is published in chunks, each with the
// positions of a range of ticket numbers. A gateway reads its followers' new positions from these cacheable chunks, instead of
// asking a node about each ticket. A follower is one subscription to a queue ticket.

// chunksAtOnce bounds the concurrent reads of chunks.
const chunksAtOnce = 32

// DrawSource is a RoomSource that also has the published draws.
type DrawSource interface {
	// DrawChunk returns the chunk at a [progress.Document.ChunkPath], or nil if it is unavailable.
	DrawChunk(ctx context.Context, path string) []byte
}

// awaitsChunk reports whether the follower is still in the lobby, and is marked to get its position from the published draw.
func (f *ticketFollower) awaitsChunk() bool { return f.due == drawn && f.state == engine.QueueLobby }

// startDrawLookup looks up a batch of drawn positions in the background, unless a lookup is running. Each poll of the room starts at
// most one batch, so that the resulting websocket messages do not delay those about admissions. The caller holds mu.
func (r *room) startDrawLookup() {
	if r.lookingUp {
		return
	}
	r.lookingUp = true
	doc := r.doc

	// Group up to maxBatch waiting followers by the chunk that has their ticket.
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

// lookUpDraw reads the chunks concurrently, and gives each chunk to its followers.
func (r *room) lookUpDraw(doc *progress.Document, byChunk map[int][]*ticketFollower) {
	ctx, cancel := context.WithTimeout(r.ctx, callTimeout)
	defer cancel()
	src, _ := r.mirror.RoomSource.(DrawSource) // nil if the source has no draws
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

// readChunk returns the chunk with this index of the document's draw, or nil if it is unavailable. src may be nil.
func readChunk(ctx context.Context, src DrawSource, doc *progress.Document, chunk int) []byte {
	firstTicket := uint32(chunk)*progress.ChunkTickets + 1 // tickets are numbered from 1
	path := doc.ChunkPath(firstTicket)
	if src == nil || path == "" || ctx.Err() != nil {
		return nil
	}
	return src.DrawChunk(ctx, path)
}

// takeChunk gives followers their drawn positions from a chunk. A follower that the chunk lacks is marked to be fetched from the
// upstream.
func (r *room) takeChunk(drawID string, chunk []byte, followers []*ticketFollower) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range followers {
		switch position := progress.DrawnPlace(chunk, f.number); {
		case !f.awaitsChunk(): // it has changed meanwhile
		case position == 0 || r.doc.DrawID != drawID: // the chunk lacks the ticket, or belongs to another draw
			f.due = paced // a later poll fetches the position instead
		default:
			f.state = engine.QueueWaiting
			f.position.Drawn = position
			f.fetched = nil // from now on, the position is computed from the room's progress
			f.due = current
			r.revision++ // so that the new position is sent to the client
		}
	}
}
