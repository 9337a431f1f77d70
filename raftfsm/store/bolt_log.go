package store

import (
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/usherhq/usher/raftfsm/disk"
)

// logSchema verifies only the keys of log.db. SealedLog verifies the values.
var logSchema = boltSchema{"conf": noKeys, "logs": func(key, _ []byte) error {
	if len(key) != 8 || isZero(key) {
		return fmt.Errorf("key %x is not an index", key)
	}
	return nil
}}

type boltLog struct {
	path string
	mu   sync.RWMutex // write-locked while db is replaced
	db   *raftboltdb.BoltStore

	changing sync.Mutex
	failed   firstError
}

func (s *Stores) openBoltLog(path string, readOnly bool) error {
	db, err := openBolt(path, logSchema, readOnly)
	if err != nil {
		return err
	}
	log := &boltLog{path: path, db: db}
	s.Log = log
	s.closers = append(s.closers, log.Close)
	if err := catchDecoder(log.checkLastKey); err != nil {
		return disk.Damaged(path, err)
	}
	return nil
}

// checkLastKey compares the last key with the index in its entry. A flipped bit that enlarges any other key breaks their order,
// which openBolt verifies. With a huge last key, a scan of the log could take years.
func (l *boltLog) checkLastKey() error {
	last, err := l.LastIndex()
	if err != nil || last == 0 {
		return err
	}
	var entry raft.Log
	if err := l.GetLog(last, &entry); err != nil || entry.Index != last {
		return errors.Join(fmt.Errorf("entry %d cannot be read", last), err)
	}
	return nil
}

// change refuses a transaction after a failed one, because it would build on pages that the disk may lack.
func (l *boltLog) change(transaction func() error) error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	l.changing.Lock()
	defer l.changing.Unlock()
	if err := l.failed.get(); err != nil {
		return err
	}

	// A new transaction would overwrite a corrupt meta page and hide the loss.
	if err := onlyCorruption(verifyBoltMeta(l.path)); err != nil {
		return err
	}
	return l.failed.set(transaction())
}

func (l *boltLog) FirstIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.db.FirstIndex()
}

func (l *boltLog) LastIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.db.LastIndex()
}

func (l *boltLog) GetLog(index uint64, log *raft.Log) error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.db.GetLog(index, log)
}

func (l *boltLog) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

func (l *boltLog) StoreLogs(logs []*raft.Log) error {
	return l.change(func() error { return l.db.StoreLogs(logs) })
}

func (l *boltLog) DeleteRange(from, to uint64) error {
	return l.change(func() error { return l.db.DeleteRange(from, to) })
}

func (l *boltLog) Close() error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.db.Close()
}
