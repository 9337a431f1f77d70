package frame

import "encoding/binary"

// In a snapshot, a block is split into frames of blockFrameBytes. A shorter frame, which may be empty, marks the block's end.

const (
	// kindBlock is the same in all sections of a snapshot.
	kindBlock Kind = 250

	blockFrameBytes = 256 << 10
)

// Block copies a block to the snapshot. from may be nil. owner names the event or room in an error.
func (f *Writer) Block(from Stored, owner string) {
	var block []byte
	if from != nil {
		var err error
		block, err = from.Block()
		f.FailArchive(err, owner)
	}
	for {
		size := min(len(block), blockFrameBytes)
		f.Begin(kindBlock)
		f.Raw(block[:size])
		f.End()
		if size < blockFrameBytes {
			return
		}
		block = block[size:]
	}
}

// Block copies the next frames, which Writer.Block has written, to an archive. If the archive's disk fails, the block stays in
// memory. The result is nil if the writer had no block, and after an error.
func (f *Reader) Block(to Archive) Stored {
	f.block = f.block[:0]
	for {
		if kind := f.Read(); kind != kindBlock || len(f.buf) > blockFrameBytes {
			f.Fail("a frame of kind %d with %d bytes where a block was expected", kind, len(f.buf))
			return nil
		}
		size := len(f.buf)
		f.block = append(f.block, f.Take(size)...)
		if size < blockFrameBytes {
			break
		}
	}
	if len(f.block) == 0 {
		return nil
	}
	stored, err := to.Adopt(f.block)
	if err != nil {
		stored, _ = to.InMemory().Adopt(f.block)
	}
	return stored
}

// First returns the first frame in a sequence of encoded frames, or all the bytes if that frame is incomplete.
func First(frames []byte) []byte {
	if len(frames) < overhead {
		return frames
	}
	size := overhead + int64(binary.LittleEndian.Uint32(frames[1:]))
	return frames[:min(size, int64(len(frames)))]
}
