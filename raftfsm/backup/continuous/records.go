package continuous

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
)

// Record is an erasure of personal data, or the revocation of an API key. It stays in the store beyond the retention time, and
// every restore gets all records, so that a restore to an earlier moment does not undo them.
type Record struct {
	Name string // of its object, in ErasureDir or RecordDir
	Data []byte
}

func (loc *location) records(ctx context.Context) (all []listed, err error) {
	for _, dir := range []string{ErasureDir, RecordDir} {
		if err := loc.scan(ctx, dir, "", func(o listed) bool {
			all = append(all, o)
			return true
		}); err != nil {
			return nil, err
		}
	}
	return all, nil
}

type recordList struct {
	mu      sync.Mutex // never held during a call of the store
	stored  map[string]bool
	applied uint64 // group 0's applied index at the last update; 0 forces an update
}

// missing returns the records to upload. Only entries of group 0 make records, so it returns none if that group has applied
// nothing since the last call.
func (l *recordList) missing(s *Shipper) ([]Record, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if applied := s.logs[0].Applied(); applied != l.applied {
		l.applied = applied
		return s.cfg.Records(func(name string) bool { return l.stored[name] })
	}
	return nil, nil
}

func (l *recordList) setStored(name string, stored bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stored[name] = stored
	if !stored {
		l.applied = 0
	}
}

func (l *recordList) all() map[string]bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.stored)
}

// load runs before the uploads begin, and so needs no lock.
func (l *recordList) load(ctx context.Context, loc *location) error {
	all, err := loc.records(ctx)
	l.stored = make(map[string]bool, len(all))
	for _, o := range all {
		l.stored[o.name] = true
	}
	return err
}

// update runs before each segment is uploaded, so the store has a record no later than the entry that made it.
func (l *recordList) update(ctx context.Context, u *uploader) error {
	todo, err := l.missing(u.Shipper)
	for _, r := range todo {
		if err := u.put(ctx, r.Name, nil, r.Data, uncompressed); err != nil {
			return err
		}
		l.setStored(r.Name, true)
	}
	return err
}

// LoadRecords adds all records of a store to s.Records, whenever they were made. It returns the same errors as Load.
func (s *State) LoadRecords(ctx context.Context, src Source) error {
	r, err := newRestorer(ctx, src)
	if err != nil {
		return err
	}
	records, err := r.location.records(ctx)
	if err != nil {
		return err
	}

	if len(r.checkpoints) == 0 && len(records) == 0 {
		return fmt.Errorf("%w at a location that should have erasures", ErrNoBackup)
	}
	if n := len(r.checkpoints); n > 0 {
		if m, err := r.location.manifest(ctx, r.checkpoints[n-1]); err == nil && !m.Revocations {
			s.Warnings = append(s.Warnings, "an older release wrote this backup, so API keys that were revoked after the cut may work again")
		}
	}

	names := make([]string, len(records))
	for i, o := range records {
		names[i] = o.name
	}
	for object := range r.fetch(ctx, names) {
		fault, isFault := errors.AsType[*badObject](object.err)
		switch {
		case object.err == nil:
			s.Records = append(s.Records, object.payload)
		case !isFault:
			return object.err
		case !r.AllowPartial:
			return fmt.Errorf("%w; %w leaves this erasure or revocation out", fault, ErrPartial)
		default:
			s.Partial = true
			s.Warnings = append(s.Warnings, fault.what()+"; if this erasure or revocation was made after the cut, it is undone")
		}
	}
	return ctx.Err()
}
