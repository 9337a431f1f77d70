package queue

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

// This file publishes the result of a waiting room's draw, the random order of the buyers who came before the opening. The result
// is cut into chunks, in which a buyer's page looks up its own position.

// DrawID returns an id for the result of a room's draw, or "" until the draw is done. The id is the same on all replicas. It is a hash of
// the epoch, which is new for each room and after each restore from a backup. Two copies of a data directory have the same epoch but make
// their own draws, so the hash also includes the draw's digest, entropy and time.
func DrawID(room *waitroom.Room, epoch [16]byte) string {
	d := room.Draw()
	if !d.Done {
		return ""
	}
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(slices.Concat(epoch[:], d.Digest[:], d.Entropy.Bytes()), uint64(d.At)))
	return hex.EncodeToString(sum[:16])
}

// ErrDrawNotDone means that the draw has no result yet.
var ErrDrawNotDone = errors.New("usher: the draw is not complete yet")

// DrawChunk returns a chunk of the draw with this id. r is the general line of the event's waiting room.
func (r *Room) DrawChunk(ctx context.Context, event uint32, drawID string, chunk int) (data []byte, err error) {
	// Look for the draw in all of the room's lines. If no line has it, some line's draw may be still to come, and the result is then
	// ErrDrawNotDone. Otherwise the result is an empty chunk. A channel's line that has already opened without a draw does not count
	// as having a draw to come.
	found := false
	err = r.q.Replicas.RetryAfterCatchUp(ctx, r.Group, func() error { // drawID may come from a node that is ahead of this one
		rooms, err := r.ChannelRooms(ctx, event) // the id of a draw names its line
		allDrawn := true
		for _, room := range append(rooms, r) {
			err = cmp.Or(err, room.View(func(line *waitroom.Room, now int64) {
				info := line.Info(now)
				id := DrawID(line, info.Epoch) // empty if the line has no draw
				mayStillDraw := room.Channel == "" || info.Phase != waitroom.Opened
				if id != "" && id == drawID {
					data = drawChunk(line, chunk)
					found = true
				} else if id == "" && mayStillDraw {
					allDrawn = false
				}
			}))
		}
		if err == nil && !found && !allDrawn {
			return ErrDrawNotDone
		}
		return err
	})
	return data, err
}

// drawChunk encodes a chunk of a room's draw: the drawn position of each ticket, as 4 big-endian bytes. It is empty if the draw has
// no such chunk.
func drawChunk(room *waitroom.Room, chunk int) []byte {
	if chunk < 0 || chunk > math.MaxUint32/progress.ChunkTickets {
		return nil
	}
	positions := room.DrawnOrdinals(uint32(chunk)*progress.ChunkTickets, make([]uint32, progress.ChunkTickets))
	data := make([]byte, 4*len(positions))
	for i, position := range positions {
		binary.BigEndian.PutUint32(data[4*i:], position)
	}
	return data
}
