package queue

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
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

// DrawChunk encodes a chunk of a room's draw: the drawn position of each ticket, as 4 big-endian bytes. It is empty if the draw has
// no such chunk.
func DrawChunk(room *waitroom.Room, chunk int) []byte {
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
