package store

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/usherhq/usher/raftfsm/disk"
)

// Kind names the library that keeps a node's Raft logs.
type Kind string

// The log stores. An append costs one fdatasync with raft-wal, the default, and two with raft-boltdb.
const (
	WAL  Kind = "wal"
	Bolt Kind = "bolt"
)

const (
	// defaultSegmentBytes is preallocated on disk. With raft-wal's own 64 MiB, the empty logs of 27 groups would take 1.7 GiB.
	defaultSegmentBytes = 8 << 20
	minSegmentBytes     = 64 << 10
	maxSegmentBytes     = 1 << 30

	// boltOpenTimeout is needed because by default bbolt waits forever for a file's lock.
	boltOpenTimeout = time.Second

	walDirName     = "wal"
	boltLogName    = "log.db"
	stableFileName = "stable.db"
)

// Stores holds a group's log (wal/ or log.db) and its stable store (stable.db), in which Raft keeps its term and vote. What a call
// has written is durable when it returns; NoSync is never set.
type Stores struct {
	Log     raft.LogStore // also a Purger, unless it is in memory
	Stable  raft.StableStore
	LogPath string

	closers []func() error
}

// Option changes how Open opens a store.
type Option func(*storeConfig)

type storeConfig struct {
	logger       hclog.Logger
	onCorruptEnd func(error)
}

// WithLogger sets the logger of a raft-wal log, which reports a torn append. By default nothing is logged.
func WithLogger(l hclog.Logger) Option {
	return func(c *storeConfig) { c.logger = l }
}

// LostEndRemedy tells an operator what to do about a log whose last entries are corrupt or missing.
const LostEndRemedy = "Keep the data directory. In a cluster, replace the node's disk. Otherwise restore a backup, " +
	"or give up the end of the log with: usher cluster recover --replace --allow-partial"

// WithoutCorruptEnd ends a raft-wal log before the first corrupt append of its last segment, and tells f why. The stores must be
// opened read-only.
func WithoutCorruptEnd(f func(error)) Option {
	return func(c *storeConfig) { c.onCorruptEnd = f }
}

// Open opens the stores in dir, and creates them unless readOnly is set. segmentBytes is the size of a raft-wal segment; 0 means
// 8 MiB. A larger entry or batch still fits, and makes its segment larger.
//
// If a file is corrupt, the error is disk.ErrDamaged and names the file.
//
// Open fails if the directory was made with the other kind. It also fails if there is a stable store without a log, or a log with
// entries without a stable store: a voter that comes back with an empty log or without its vote loses acknowledged entries. If
// the files are in use elsewhere, Open fails after a second.
func Open(dir string, kind Kind, segmentBytes int, readOnly bool, opts ...Option) (*Stores, error) {
	cfg := storeConfig{logger: hclog.NewNullLogger()}
	for _, o := range opts {
		o(&cfg)
	}
	segmentBytes = cmp.Or(segmentBytes, defaultSegmentBytes)
	if segmentBytes < minSegmentBytes || segmentBytes > maxSegmentBytes {
		return nil, fmt.Errorf("the Raft log's segment size cannot be %d bytes: want %d to %d", segmentBytes, minSegmentBytes, maxSegmentBytes)
	}

	kind = cmp.Or(kind, WAL)
	hasLog, err := checkKind(dir, kind)
	if err != nil {
		return nil, err
	}
	hasStable, err := disk.Exists(filepath.Join(dir, stableFileName))
	switch {
	case err != nil:
		return nil, err
	case hasStable && !hasLog:
		return nil, fmt.Errorf("%w: %s has Raft's term and vote but no log: the log is lost", disk.ErrDamaged, dir)
	case readOnly && !hasLog:
		return nil, fmt.Errorf("%s has no Raft log", dir)
	}

	// What is read next must really be on the disk, and not only in the page cache.
	if !readOnly {
		if err := disk.MakeDir(dir); err != nil {
			return nil, err
		}
		if err := disk.SyncTree(dir); err != nil { // the replica acknowledges the entries that it finds
			return nil, err
		}
	}
	if err := disk.DropCache(dir); err != nil {
		return nil, err
	}

	s := &Stores{}
	if err := s.open(dir, kind, segmentBytes, readOnly, hasStable, cfg); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// open opens the log before the stable store. A crash between the two leaves an empty log and no stable store, which
// counts as a fresh directory.
func (s *Stores) open(dir string, kind Kind, segmentBytes int, readOnly, hasStable bool, cfg storeConfig) error {
	var err error
	if kind == WAL {
		s.LogPath = filepath.Join(dir, walDirName)
		err = s.openWAL(s.LogPath, segmentBytes, readOnly, cfg)
	} else {
		s.LogPath = filepath.Join(dir, boltLogName)
		err = s.openBoltLog(s.LogPath, readOnly)
	}
	if err != nil {
		return fmt.Errorf("the Raft log cannot be opened: %w", err)
	}

	last, err := s.Log.LastIndex()
	if err != nil {
		return err
	}
	if last > 0 && !hasStable {
		return fmt.Errorf("%w: %s has a log up to entry %d but no stable.db: Raft's term and vote are lost", disk.ErrDamaged, dir, last)
	}
	if readOnly && !hasStable {
		return nil // the log is empty and no vote was ever stored
	}
	stablePath := filepath.Join(dir, stableFileName)
	stable, err := openBolt(stablePath, stableSchema, readOnly)
	if err != nil {
		return fmt.Errorf("the file with Raft's term and vote cannot be opened: %w", err)
	}
	s.closers = append(s.closers, stable.Close)

	s.Stable = &atomicVotes{StableStore: sealedStable{stableFile{stable, stablePath}}}
	return nil
}

// Close closes both stores. Raft must be shut down before: an append that waits for a rotation never returns
// if raft-wal is closed meanwhile.
func (s *Stores) Close() error {
	var errs []error
	for i := len(s.closers) - 1; i >= 0; i-- {
		errs = append(errs, s.closers[i]())
	}
	s.closers = nil
	return errors.Join(errs...)
}

// checkKind reports whether dir holds a log of this kind.
func checkKind(dir string, kind Kind) (bool, error) {
	hasWAL, err := disk.Exists(filepath.Join(dir, walDirName, walMetaName))
	if err != nil {
		return false, err
	}
	hasBolt, err := disk.Exists(filepath.Join(dir, boltLogName))
	if err != nil {
		return false, err
	}
	switch {
	case kind != WAL && kind != Bolt:
		return false, fmt.Errorf("log store %q is unknown: use %q or %q", kind, WAL, Bolt)
	case hasWAL && hasBolt:
		return false, fmt.Errorf("%w: %s holds logs of both kinds", disk.ErrDamaged, dir)
	case hasWAL && kind != WAL:
		return false, fmt.Errorf("%s was created with log store %q and cannot be used with %q", dir, WAL, kind)
	case hasBolt && kind != Bolt:
		return false, fmt.Errorf("%s was created with log store %q and cannot be used with %q", dir, Bolt, kind)
	}
	return hasWAL || hasBolt, nil
}

// GroupDir returns the directory of a group in a node's data directory.
func GroupDir(dataDir string, group int) string {
	return filepath.Join(dataDir, "groups", fmt.Sprintf("%02d", group))
}

// KindOf returns the kind of the log in a group's directory, or WAL if there is none.
func KindOf(dir string) Kind {
	if ok, _ := disk.Exists(filepath.Join(dir, boltLogName)); ok {
		return Bolt
	}
	return WAL
}

// HasState reports whether a replica has ever opened its stores in dir. Only then can it have voted.
func HasState(dir string) (bool, error) { return disk.Exists(filepath.Join(dir, stableFileName)) }

func openBolt(path string, schema boltSchema, readOnly bool) (*raftboltdb.BoltStore, error) {
	if !readOnly {
		err := disk.CreateAtomically(path, func(tmp string) error {
			db, err := raftboltdb.New(raftboltdb.Options{Path: tmp, BoltOptions: boltOptions(false)})
			if err != nil {
				return err
			}
			return db.Close()
		})
		if err != nil {
			return nil, err
		}
	}
	if err := verifyBolt(path, schema); err != nil {
		return nil, err
	}
	db, err := raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: boltOptions(readOnly)})
	return db, boltOpenError(path, err)
}

func boltOptions(readOnly bool) *bbolt.Options {
	return &bbolt.Options{Timeout: boltOpenTimeout, ReadOnly: readOnly, FreelistType: bbolt.FreelistMapType}
}

func boltOpenError(path string, err error) error {
	if err == nil {
		return nil
	}
	if err.Error() == "timeout" { // by text: bbolt has had this error in two packages
		return fmt.Errorf("%s is in use: its lock was not free for %v: %w", path, boltOpenTimeout, err)
	}
	return fmt.Errorf("%s: %w", path, err)
}

// InMemory returns stores that write nothing to a disk. They are for tests: all is lost with the process.
func InMemory() *Stores {
	s := raft.NewInmemStore()
	return &Stores{Log: s, Stable: s}
}
