package machine

import (
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/reuse"
	"github.com/usherhq/usher/shard/frame"
)

// This file is the archive, in which a group's state machine keeps the ended events that it has evicted from memory. Each stored
// value is one compressed block, appended to a single file. The state keeps only a handle to the block, a frame.Stored: an
// inFile, or an inMemory for a block that is not written to the file.
//
// An archive is swap space, not a durable copy: the log and the snapshots contain everything, and a new archive is filled from
// them at startup, mostly by copying blocks. Nothing is synced, and a crash loses nothing. Corruption is detected by checksums
// and repaired by a restart.

// archiveFile is the name that a node's new archive has until it is unlinked.
const archiveFile = "archive.new"

// diskArchive implements frame.Archive. Its file is unlinked, so its space is freed when it is no longer referenced or the
// process exits.
type diskArchive struct {
	path   string           // where the file is created; if empty, there is no file and the blocks stay in memory
	key    *disk.ScratchKey // encrypts the file, unless it is nil. An archive with a key is never wiped.
	recent parseCache       // the values that were decoded most recently

	mu   sync.Mutex // guards the fields below
	file *os.File   // nil until something is stored; closed once it is unreachable
	size int64      // the length of the file, where the next block goes

	// Wipe (archive_wipe.go) overwrites the blocks that the state no longer needs, and begins a new generation. The old generation
	// keeps a copy of those blocks in memory, for handles that are still in use.
	current *generation // the generation of everything stored or kept since the last Wipe
	wiped   []extent    // the ranges of the file that Wipe has overwritten
}

// archiveIn returns an empty archive in a directory. Without a directory, for in-memory engines, it only compresses the data.
func archiveIn(dir string) *diskArchive {
	a := new(diskArchive)
	if dir != "" {
		a.path = filepath.Join(dir, archiveFile)
	}
	a.current = &generation{diskArchive: a}
	return a
}

// ForgetParsed drops the decoded values that no reader has pinned. It implements frame.Archive.
func (a *diskArchive) ForgetParsed() { a.recent.forget() }

// open creates the file, unless it exists. The caller holds mu.
func (a *diskArchive) open() (err error) {
	if a.file == nil {
		a.file, err = disk.CreateUnlinked(a.path)
	}
	return err
}

// Store compresses data, and appends it to the archive. It implements frame.Archive.
func (a *diskArchive) Store(data []byte) (frame.Stored, error) { return a.Adopt(pack(data)) }

// Adopt appends a block that is compressed already. It implements frame.Archive.
func (a *diskArchive) Adopt(packed []byte) (frame.Stored, error) {
	if a.path == "" {
		return a.InMemory().Adopt(packed)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.open(); err != nil {
		return nil, err
	}
	if _, err := a.file.WriteAt(a.crypt(packed, a.size), a.size); err != nil {
		return nil, err
	}
	s := &inFile{at: a.size, len: uint32(len(packed)), sum: crc32.Checksum(packed, castagnoli)}
	s.in.Store(a.current)
	a.size += int64(len(packed))
	return s, nil
}

// crypt encrypts or decrypts the block at an offset, if the archive has a key.
func (a *diskArchive) crypt(block []byte, offset int64) []byte {
	if a.key == nil {
		return block
	}
	out := make([]byte, len(block))
	a.key.Stream(offset).XORKeyStream(out, block)
	return out
}

// InMemory returns a view of the archive that keeps new blocks in memory. It implements frame.Archive.
func (a *diskArchive) InMemory() frame.Archive { return memoryArchive{a} }

// memoryArchive is a frame.Archive without a file. It shares the cache of a diskArchive.
type memoryArchive struct{ *diskArchive }

// Store implements frame.Archive.
func (a memoryArchive) Store(data []byte) (frame.Stored, error) { return a.Adopt(pack(data)) }

// Adopt implements frame.Archive.
func (a memoryArchive) Adopt(packed []byte) (frame.Stored, error) {
	return &inMemory{a.diskArchive, slices.Clone(packed)}, nil
}

// inMemory is a frame.Stored whose compressed block stays in memory.
type inMemory struct {
	in     *diskArchive
	packed []byte
}

func (s *inMemory) Load() ([]byte, error)  { return unpack(s.packed) }
func (s *inMemory) Block() ([]byte, error) { return s.packed, nil }

// Pin decodes the block with parse, and keeps the value cached until the returned function is called.
func (s *inMemory) Pin(parse func([]byte) (any, error)) func() { return s.in.recent.pin(s, parse) }

// Parsed returns the decoded block. It calls parse only if the value is not cached.
func (s *inMemory) Parsed(parse func([]byte) (any, error)) (any, error) {
	return s.in.recent.get(s, parse)
}

// inFile is a frame.Stored whose compressed block is in the archive's file.
type inFile struct {
	in  atomic.Pointer[generation] // leads to the archive, and to a copy of the block if it was wiped
	at  int64                      // offset in the file
	len uint32
	sum uint32 // CRC-32C of the compressed bytes
}

func (s *inFile) end() int64 { return s.at + int64(s.len) }

// Load reads the data. The error is disk.ErrDamaged if it is not what was stored.
func (s *inFile) Load() ([]byte, error) {
	packed, err := s.Block()
	if err != nil {
		return nil, err
	}
	return unpack(packed)
}

// Block returns the compressed bytes. The error is disk.ErrDamaged if they are not what was stored.
func (s *inFile) Block() ([]byte, error) {
	packed := make([]byte, s.len)
	_, err := s.in.Load().file.ReadAt(packed, s.at)

	// If Wipe has overwritten the block, use the copy in memory instead. This is checked after the read, since Wipe may run during it.
	if wiped := s.in.Load().copyOf(s.at, s.end()); wiped != nil {
		packed = wiped
	} else if err != nil {
		return nil, err
	}

	// Decrypt the block, and verify it.
	packed = s.in.Load().crypt(packed, s.at)
	if crc32.Checksum(packed, castagnoli) != s.sum {
		return nil, fmt.Errorf("%w: %d archived bytes at %d have changed", disk.ErrDamaged, s.len, s.at)
	}
	return packed, nil
}

// Pin decodes the block with parse, and keeps the value cached until the returned function is called.
func (s *inFile) Pin(parse func([]byte) (any, error)) func() { return s.in.Load().recent.pin(s, parse) }

// Parsed returns the decoded block. It calls parse only if the value is not cached.
func (s *inFile) Parsed(parse func([]byte) (any, error)) (any, error) {
	return s.in.Load().recent.get(s, parse)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// archiveWindow is the compression window, in bytes. Compression needs a few times as much memory.
const archiveWindow = 256 << 10

// packers and unpackers hold idle *zstd.Encoder and *zstd.Decoder values. They are pools, because each value takes a megabyte that
// is rarely needed.
var (
	packers = reuse.Pool{Pool: sync.Pool{New: func() any {
		z, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(archiveWindow), zstd.WithLowerEncoderMem(true)) // fails only for invalid options
		return z
	}}}
	unpackers = reuse.Pool{Pool: sync.Pool{New: func() any {
		z, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true)) // fails only for invalid options
		return z
	}}}
)

// pack compresses data into a block.
func pack(data []byte) []byte {
	z := packers.Get().(*zstd.Encoder)
	defer packers.Put(z)
	return z.EncodeAll(data, nil)
}

// unpack decompresses a block.
func unpack(packed []byte) ([]byte, error) {
	z := unpackers.Get().(*zstd.Decoder)
	defer unpackers.Put(z)
	return z.DecodeAll(packed, nil)
}
