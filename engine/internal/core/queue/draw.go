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

// DrawID identifies the result of a room's draw on all replicas, or is "" until the draw is done. The epoch is new for each room
// and restore, but two copies of a data directory share it and make their own draws, so the hash also covers the draw.
func DrawID(room *waitroom.Room, epoch [16]byte) string {
	d := room.Draw()
	if !d.Done {
		return ""
	}
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(slices.Concat(epoch[:], d.Digest[:], d.Entropy.Bytes()), uint64(d.At)))
	return hex.EncodeToString(sum[:16])
}

var ErrDrawNotDone = errors.New("usher: the draw is not complete yet")

// DrawChunk returns a chunk of a draw's result, in which a buyer's page looks up its position. r is the general line.
func (r *Room) DrawChunk(ctx context.Context, event uint32, drawID string, chunk int) (data []byte, err error) {
	// If no line has the draw, the result is ErrDrawNotDone while some line's draw may still come, and otherwise an empty chunk.
	found := false
	err = r.q.Replicas.RetryAfterCatchUp(ctx, r.Group, func() error { // drawID may come from a node that is ahead of this one
		rooms, err := r.ChannelRooms(ctx, event)
		allDrawn := true
		for _, room := range append(rooms, r) {
			err = cmp.Or(err, room.View(func(line *waitroom.Room, now int64) {
				info := line.Info(now)
				id := DrawID(line, info.Epoch)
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

// drawChunk encodes each ticket's drawn position as 4 big-endian bytes.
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
