package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
)

var crcTable = crc32.MakeTable(crc32.Castagnoli)

// ErrNotFound is the stable store's error for a missing key. Raft compares its text, so the text must not
// change.
var ErrNotFound = errors.New("not found")

// stableSchema verifies all values in conf, whichever one Raft asks for. Otherwise, after a flipped bit in a key, Raft would find
// nothing and conclude that it had never stored a term or vote.
var stableSchema = boltSchema{"logs": noKeys, "conf": func(key, value []byte) error {
	_, err := unsealStable(key, value)
	return err
}}

// stableFile verifies stable.db before each use. Elections are rare, so its pages may be read from the disk again long after the start.
type stableFile struct {
	raft.StableStore
	path string
}

func (f stableFile) Get(key []byte) ([]byte, error) {
	if err := onlyCorruption(verifyBolt(f.path, stableSchema)); err != nil {
		return nil, err
	}
	return f.StableStore.Get(key)
}

func (f stableFile) Set(key, val []byte) error {
	if err := onlyCorruption(verifyBolt(f.path, stableSchema)); err != nil {
		return err
	}
	return f.StableStore.Set(key, val)
}

// sealedStable appends a CRC-32C of key and value to each value. bbolt does not detect a flipped bit, and a wrong term or vote
// would let a voter vote twice.
type sealedStable struct{ inner raft.StableStore }

func (s sealedStable) Set(key, val []byte) error {
	sealed := binary.LittleEndian.AppendUint32(append([]byte(nil), val...), stableSum(key, val))
	return s.inner.Set(key, sealed)
}

// Get returns ErrNotFound for a missing key, and disk.ErrDamaged for a bad checksum.
func (s sealedStable) Get(key []byte) ([]byte, error) {
	raw, err := s.inner.Get(key)
	if err != nil {
		if err.Error() == ErrNotFound.Error() {
			return nil, ErrNotFound
		}
		return nil, err
	}
	return unsealStable(key, raw)
}

func unsealStable(key, raw []byte) ([]byte, error) {
	if len(raw) < crc32.Size {
		return nil, fmt.Errorf("%w: stable value %q is %d bytes", disk.ErrDamaged, key, len(raw))
	}
	val := raw[:len(raw)-crc32.Size]
	sum := binary.LittleEndian.Uint32(raw[len(raw)-crc32.Size:])
	if sum != stableSum(key, val) {
		return nil, fmt.Errorf("%w: stable value %q fails its checksum", disk.ErrDamaged, key)
	}
	return val, nil
}

func (s sealedStable) SetUint64(key []byte, val uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, val))
}

func (s sealedStable) GetUint64(key []byte) (uint64, error) {
	val, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(val) != 8 {
		return 0, fmt.Errorf("%w: stable number %q is %d bytes", disk.ErrDamaged, key, len(val))
	}
	return binary.BigEndian.Uint64(val), nil
}

func stableSum(key, val []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, crcTable), crcTable, val)
}

// fencedStable keeps a failed write from ending the process: Raft panics on its own goroutine when it cannot save a term. The
// first failed write calls fence, and all writes return nil. That is safe: a fenced replica sends the unsaved term to nobody, and
// a restart begins with the last saved one.
type fencedStable struct {
	raft.StableStore
	fence  func(error)
	broken atomic.Bool
}

// NewFencedStable wraps inner. fence is called at most once, from Raft's main goroutine. Once it has
// returned, nothing of this group may be sent, acknowledged or trusted any more.
func NewFencedStable(inner raft.StableStore, fence func(error)) *fencedStable {
	return &fencedStable{StableStore: inner, fence: fence}
}

func (s *fencedStable) Set(key, val []byte) error {
	return s.guard(key, func() error { return s.StableStore.Set(key, val) })
}

func (s *fencedStable) SetUint64(key []byte, val uint64) error {
	return s.guard(key, func() error { return s.StableStore.SetUint64(key, val) })
}

func (s *fencedStable) guard(key []byte, write func() error) error {
	if s.broken.Load() {
		return nil
	}
	if err := write(); err != nil && s.broken.CompareAndSwap(false, true) {
		s.fence(fmt.Errorf("saving raft's %s: %w", key, err))
	}
	return nil
}
