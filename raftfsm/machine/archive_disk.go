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

const archiveFile = "archive.new"

// diskArchive appends each value as a compressed block to one unlinked file, whose space is freed when it is no longer referenced
// or the process exits.
//
// An archive is swap space, not a durable copy: the log and the snapshots contain everything, and a new archive is filled from
// them at startup. Nothing is synced. Corruption is detected by checksums and repaired by a restart.
type diskArchive struct {
	path   string           // if empty, the blocks stay in memory
	key    *disk.ScratchKey // encrypts the file, unless it is nil. An archive with a key is never wiped.
	recent parseCache

	mu   sync.Mutex // guards the fields below
	file *os.File   // nil until something is stored; closed once it is unreachable
	size int64

	current *generation // of everything stored or kept since the last Wipe
	wiped   []extent
}

func archiveIn(dir string) *diskArchive {
	a := new(diskArchive)
	if dir != "" {
		a.path = filepath.Join(dir, archiveFile)
	}
	a.current = &generation{diskArchive: a}
	return a
}

func (a *diskArchive) ForgetParsed() { a.recent.forget() }

// open requires that the caller holds mu.
func (a *diskArchive) open() (err error) {
	if a.file == nil {
		a.file, err = disk.CreateUnlinked(a.path)
	}
	return err
}

func (a *diskArchive) Store(data []byte) (frame.Stored, error) { return a.Adopt(pack(data)) }

// Adopt appends a block that is compressed already.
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

func (a *diskArchive) crypt(block []byte, offset int64) []byte {
	if a.key == nil {
		return block
	}
	out := make([]byte, len(block))
	a.key.Stream(offset).XORKeyStream(out, block)
	return out
}

func (a *diskArchive) InMemory() frame.Archive { return memoryArchive{a} }

// memoryArchive keeps new blocks in memory, and shares the cache of a diskArchive.
type memoryArchive struct{ *diskArchive }

func (a memoryArchive) Store(data []byte) (frame.Stored, error) { return a.Adopt(pack(data)) }

func (a memoryArchive) Adopt(packed []byte) (frame.Stored, error) {
	return &inMemory{a.diskArchive, slices.Clone(packed)}, nil
}

type inMemory struct {
	in     *diskArchive
	packed []byte
}

func (s *inMemory) Load() ([]byte, error)  { return unpack(s.packed) }
func (s *inMemory) Block() ([]byte, error) { return s.packed, nil }

func (s *inMemory) Pin(parse func([]byte) (any, error)) func() { return s.in.recent.pin(s, parse) }

func (s *inMemory) Parsed(parse func([]byte) (any, error)) (any, error) {
	return s.in.recent.get(s, parse)
}

type inFile struct {
	in  atomic.Pointer[generation]
	at  int64
	len uint32
	sum uint32 // CRC-32C of the compressed bytes
}

func (s *inFile) end() int64 { return s.at + int64(s.len) }

// Load returns disk.ErrDamaged, like Block, if the data is not what was stored.
func (s *inFile) Load() ([]byte, error) {
	packed, err := s.Block()
	if err != nil {
		return nil, err
	}
	return unpack(packed)
}

func (s *inFile) Block() ([]byte, error) {
	packed := make([]byte, s.len)
	_, err := s.in.Load().file.ReadAt(packed, s.at)

	// This is checked after the read, since Wipe may run during it.
	if wiped := s.in.Load().copyOf(s.at, s.end()); wiped != nil {
		packed = wiped
	} else if err != nil {
		return nil, err
	}

	packed = s.in.Load().crypt(packed, s.at)
	if crc32.Checksum(packed, castagnoli) != s.sum {
		return nil, fmt.Errorf("%w: %d archived bytes at %d have changed", disk.ErrDamaged, s.len, s.at)
	}
	return packed, nil
}

func (s *inFile) Pin(parse func([]byte) (any, error)) func() { return s.in.Load().recent.pin(s, parse) }

func (s *inFile) Parsed(parse func([]byte) (any, error)) (any, error) {
	return s.in.Load().recent.get(s, parse)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// archiveWindow is in bytes. Compression needs a few times as much memory.
const archiveWindow = 256 << 10

// packers and unpackers are pools because each value takes a megabyte that is rarely needed.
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

func pack(data []byte) []byte {
	z := packers.Get().(*zstd.Encoder)
	defer packers.Put(z)
	return z.EncodeAll(data, nil)
}

func unpack(packed []byte) ([]byte, error) {
	z := unpackers.Get().(*zstd.Decoder)
	defer unpackers.Put(z)
	return z.DecodeAll(packed, nil)
}
