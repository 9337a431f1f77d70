package store

import (
	"bufio"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"os"
)

// The frames of a raft-wal segment (its package segment, format 0): a type, three zero bytes, and a number of
// four bytes. For an entry or index that is the length of the data that follows, padded to 8 bytes. For a
// commit, which has no data, it is the CRC-32C of everything since the previous commit.
const (
	walFileHeader  = 32
	walFrameHeader = 8
	walFrameEntry  = 1
	walFrameIndex  = 2
	walFrameCommit = 3
)

// dropTornSeal removes the append that should have sealed a segment (ended it with an index), if it was never committed because the
// disk was full or the power failed. raft-wal (v0.4.0 to v0.4.2) takes such a segment for sealed. It then looks entries up in an
// incomplete index, and loses some that were acknowledged before.
func dropTornSeal(path string) error {
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil // raft-wal creates it
	}
	if err != nil {
		return err
	}
	committed, torn, err := walCommitted(bufio.NewReader(f))
	if err := errors.Join(err, f.Close()); err != nil || !torn {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	// The second call restores the preallocated size: raft-wal expects zeros behind the last commit.
	return errors.Join(os.Truncate(path, committed), os.Truncate(path, info.Size()))
}

// walCommitted returns where the last commit of a segment ends, and whether an index follows it. It stops at
// the first commit with a wrong checksum. If that is not the last one, no index precedes it, and torn is
// false. It does not read the preallocated zeros, which are most of a quiet group's segment.
func walCommitted(segment io.Reader) (end int64, torn bool, err error) {
	var at int64
	sum, buffer := crc32.New(crcTable), make([]byte, 4<<10)
	for dataLen := int64(walFileHeader); ; {
		if _, err := io.CopyBuffer(sum, io.LimitReader(segment, dataLen), buffer); err != nil {
			return 0, false, err
		}
		frame := buffer[:walFrameHeader]
		if _, err := io.ReadFull(segment, frame); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return end, torn, nil
		} else if err != nil {
			return 0, false, err
		}
		at += dataLen + walFrameHeader
		switch kind, value := frame[0], binary.LittleEndian.Uint32(frame[4:]); {
		case kind == walFrameEntry || kind == walFrameIndex:
			sum.Write(frame)
			dataLen, torn = (int64(value)+7)&^7, torn || kind == walFrameIndex
		case kind == walFrameCommit && value == sum.Sum32():
			sum.Reset()
			dataLen, end, torn = 0, at, false
		default:
			return end, torn, nil
		}
	}
}
