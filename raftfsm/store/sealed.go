package store

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
)

// An entry's seal protects it on the disk and on the network. It is a checksum in raft.Log.Extensions: sealVersion, and then the
// xxHash64 of index, term, type and data, little-endian. The data of a command already has a checksum from the proposer. The seal
// also covers what is known only when the leader appends the entry: a flipped bit in a term makes a log look newer than it is,
// and one in a configuration can change who votes.
const (
	sealVersion = 1
	sealLen     = 9
)

var errSealMissing = errors.New("entry has no seal")

// SealedLog checks every entry that is written or read, because neither raft-boltdb nor raft-wal detects a flipped bit. A corrupt
// entry fences the replica. Raft calls SealedLog from its main goroutine, and GetLog also from the replication goroutines.
type SealedLog struct {
	inner raft.LogStore
	check func(data []byte) error
	fence func(error)

	started atomic.Bool
	once    sync.Once
	broken  atomic.Pointer[error]
}

var (
	_ raft.LogStore          = (*SealedLog)(nil)
	_ raft.MonotonicLogStore = (*SealedLog)(nil)
)

// NewSealedLog wraps inner. check, which may be nil, verifies the data of every LogCommand, from any goroutine. fence is called
// at most once, on Raft's own goroutine, when a corrupt entry is read. Once it has returned, nothing of this group may be sent,
// acknowledged or trusted. It must not read this log.
func NewSealedLog(inner raft.LogStore, check func(data []byte) error, fence func(error)) *SealedLog {
	return &SealedLog{inner: inner, check: check, fence: fence}
}

// Started must be called when raft.NewRaft has returned. Until then an error of GetLog keeps the group from opening. Afterwards
// it would make Raft panic on its own goroutine, and end the process.
func (v *SealedLog) Started() { v.started.Store(true) }

// FirstIndex returns the store's first index.
func (v *SealedLog) FirstIndex() (uint64, error) { return v.inner.FirstIndex() }

// LastIndex returns the store's last index.
func (v *SealedLog) LastIndex() (uint64, error) { return v.inner.LastIndex() }

// IsMonotonic reports whether the store allows no gaps. If so, Raft clears the log after it has installed a
// snapshot.
func (v *SealedLog) IsMonotonic() bool { return isMonotonic(v.inner) }

// GetLog reads and checks an entry. A missing one is raft.ErrLogNotFound. Before Started, any other fault is an error. Afterwards
// GetLog calls fence, and returns the entry as it is (empty if unreadable) without an error.
func (v *SealedLog) GetLog(index uint64, log *raft.Log) error {
	err := v.Read(index, log)
	if err == nil || errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	if !v.started.Load() {
		return err
	}
	v.raise(err)
	return nil
}

// Read is like GetLog before Started: every fault is an error that names the index.
func (v *SealedLog) Read(index uint64, log *raft.Log) error {
	if err := catchDecoder(func() error { return v.inner.GetLog(index, log) }); err != nil {
		if errors.Is(err, raft.ErrLogNotFound) {
			return err
		}
		*log = raft.Log{Index: index, Type: raft.LogNoop}
		return fmt.Errorf("%w: reading entry %d: %w", disk.ErrDamaged, index, err)
	}
	if log.Index != index {
		return fmt.Errorf("%w: asked for entry %d, the log gave %d", disk.ErrDamaged, index, log.Index)
	}
	if len(log.Extensions) == 0 {
		return fmt.Errorf("%w: entry %d: %w", disk.ErrDamaged, index, errSealMissing)
	}
	if err := v.verify(log); err != nil {
		return fmt.Errorf("%w: entry %d: %w", disk.ErrDamaged, index, err)
	}
	return nil
}

// catchDecoder turns a panic into an error. A flipped bit can make a length in raft-wal negative, and bbolt panics on corrupt pages.
func catchDecoder(read func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the store's decoder: %v", p)
		}
	}()
	return read()
}

// StoreLog stores one entry.
func (v *SealedLog) StoreLog(log *raft.Log) error { return v.StoreLogs([]*raft.Log{log}) }

// StoreLogs stores none of the entries if one is corrupt, so that it is neither acknowledged nor sent. An entry without a seal is
// this leader's own: it gets one, which is replicated with it.
func (v *SealedLog) StoreLogs(logs []*raft.Log) error {
	if err := v.brokenErr(); err != nil {
		return err
	}
	for _, l := range logs {
		if err := v.verify(l); err != nil {
			return fmt.Errorf("%w: refusing to store entry %d: %w", disk.ErrDamaged, l.Index, err)
		}
		if len(l.Extensions) == 0 {
			l.Extensions = Seal(l)
		}
	}
	return v.inner.StoreLogs(logs)
}

// DeleteRange deletes entries, both ends included. It refuses after the fence was raised: Raft may have read a corrupt
// entry and, because of its term, would delete good ones.
func (v *SealedLog) DeleteRange(minIndex, maxIndex uint64) error {
	if err := v.brokenErr(); err != nil {
		return err
	}
	return v.inner.DeleteRange(minIndex, maxIndex)
}

// VerifyAll reads the whole log. Its error names the first entry that is corrupt, missing (in a store without gaps) or
// of a lower term than the one before.
func (v *SealedLog) VerifyAll(ctx context.Context) error {
	first, err := v.inner.FirstIndex()
	if err != nil {
		return err
	}
	last, err := v.inner.LastIndex()
	if err != nil {
		return err
	}
	var term uint64
	for i := first; i <= last && i > 0; i++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		var l raft.Log
		err := v.Read(i, &l)
		if errors.Is(err, raft.ErrLogNotFound) && !v.IsMonotonic() {
			continue // Raft leaves a gap on purpose after raft.Restore
		}
		if err != nil {
			return fmt.Errorf("%w: log %d to %d: %w", disk.ErrDamaged, first, last, err)
		}
		if l.Term < term {
			return fmt.Errorf("%w: entry %d is of term %d, after one of term %d", disk.ErrDamaged, i, l.Term, term)
		}
		term = l.Term
	}
	return nil
}

func (v *SealedLog) verify(l *raft.Log) error {
	if len(l.Extensions) > 0 {
		if err := CheckSeal(l); err != nil {
			return err
		}
	}
	if l.Type == raft.LogCommand && v.check != nil {
		return v.check(l.Data)
	}
	return nil
}

// Refuse makes every later write fail with the err of its first call. It is for a fault outside this log.
func (v *SealedLog) Refuse(err error) { v.broken.CompareAndSwap(nil, &err) }

// raise returns, for every caller, only after fence has returned.
func (v *SealedLog) raise(err error) {
	v.once.Do(func() {
		v.Refuse(err)
		v.fence(err)
	})
}

func (v *SealedLog) brokenErr() error {
	if p := v.broken.Load(); p != nil {
		return *p
	}
	return nil
}

func isMonotonic(s raft.LogStore) bool {
	m, ok := s.(raft.MonotonicLogStore)
	return ok && m.IsMonotonic()
}

// Seal returns the seal of an entry.
func Seal(l *raft.Log) []byte {
	return binary.LittleEndian.AppendUint64([]byte{sealVersion}, entrySum(l))
}

// CheckSeal returns an error if the entry does not match its seal.
func CheckSeal(l *raft.Log) error {
	switch {
	case len(l.Extensions) != sealLen || l.Extensions[0] != sealVersion:
		return fmt.Errorf("unknown seal of %d bytes", len(l.Extensions))
	case binary.LittleEndian.Uint64(l.Extensions[1:]) != entrySum(l):
		return errors.New("entry fails its seal")
	}
	return nil
}

// entrySum returns the checksum in an entry's seal. It is not a CRC-32C, because the data of a command ends in its own CRC-32C,
// and the CRC of bytes followed by their CRC is always the same.
func entrySum(l *raft.Log) uint64 {
	var head [17]byte
	binary.LittleEndian.PutUint64(head[0:], l.Index)
	binary.LittleEndian.PutUint64(head[8:], l.Term)
	head[16] = byte(l.Type)
	d := xxhash.New()
	_, _ = d.Write(head[:])
	_, _ = d.Write(l.Data)
	return d.Sum64()
}
