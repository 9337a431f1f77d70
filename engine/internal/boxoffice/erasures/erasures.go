// Package erasures removes personal data from the state of all groups.
//
// [Service.Begin] lists an erasure in the directory, with only a keyed hash of the person. The directory's leader then searches
// each group for that hash, outside the log and a few records at a time, and commits group.Erase commands that name records by
// number. Once the state has nothing more, each node purges its own files: see purge.go in package raftfsm. [Reapply] makes the
// same search in a restored state, and also revokes the API keys again that were revoked after it.
//
// Start reading at [Service.Begin], then at apply in run.go.
package erasures

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/raftfsm/directory"
)

var ErrUnknown = errors.New("usher: no such erasure")

// Wait is how long Begin waits until the state is erased. It is also the cutoff: records created more than Wait after the request
// are spared, so an erasure that outlasts Begin does not erase what the caller creates afterwards.
const Wait = 10 * time.Second

type Service struct {
	Replicas *replicas.Set
	Filer    *auditlog.Filer
	Within   time.Duration // from the request to the deadline
	Logger   *slog.Logger

	adding sync.Map // a lock for each organizer, so that this process adds one of its erasures at a time
}

type Request struct {
	Kind    directory.ErasureKind
	Subject string // the holder id, the e-mail address or the event's id
	Venues  []string
	// Organizer lists the venues of the caller's API key, and Venues may be a subset of them. Both are sorted.
	Organizer []string
	// Caller and Key are the caller's name and idempotency key. Key may be empty.
	Caller, Key string
}

type Progress struct {
	*directory.Erasure
	Unpurged []string
}

// Begin records an erasure, and waits up to Wait until the state is erased.
func (s *Service) Begin(ctx context.Context, r Request) (Progress, error) {
	k, err := s.key(ctx)
	if err != nil {
		return Progress{}, err
	}
	if r.Key == "" {
		r.Key = rand.Text()
	}
	id, err := s.add(ctx, k, &r)
	if err != nil {
		return Progress{}, err
	}
	p, err := s.await(ctx, id)
	return p, replicas.Applied(err)
}

// idOf derives an erasure's id from the idempotency key and the organizer. Before cluster version 17 the id was "unscoped",
// without the organizer, and a retry must find such an erasure too.
func (s *Service) idOf(k key, r *Request) (id [16]byte, exists bool, err error) {
	scoped, unscoped := k.sum("scoped erasure", strings.Join(r.Organizer, ","), r.Caller, r.Key), k.sum("erasure", r.Caller, r.Key)
	id = [16]byte(scoped[:])
	err = s.viewDirectory(func(d *directory.Directory) {
		exists = d.Erasure(id) != nil
		if old := d.Erasure([16]byte(unscoped[:])); !exists && old != nil && slices.Equal(old.Venues, r.Venues) {
			id = old.ID
			exists = true
		}
	})
	return id, exists, err
}

// add stores an erasure in the directory, and waits until this node shows it. A retry is not checked against the organizer's share.
func (s *Service) add(ctx context.Context, k key, r *Request) (id [16]byte, err error) {
	unlock, err := s.lock(ctx, r.Organizer)
	if err != nil {
		return id, err
	}
	defer unlock()
	id, exists, err := s.idOf(k, r)
	if err == nil && !exists {
		_, open := s.open()
		err = checkShare(r.Organizer, open)
	}
	if err != nil {
		return id, err
	}

	// Store only keyed hashes of the person. A guest's holder ids derive from a hash of their address, so an erasure by address
	// stores that hash in Guest to find them.
	now := s.Replicas.Reader(directoryGroup).Now()
	spec := &directory.ErasureSpec{ID: id, KeyID: k.id(), Kind: r.Kind, Venues: r.Venues, At: now, Deadline: now + s.Within.Milliseconds()}
	if r.Kind == directory.OfEvent {
		spec.EventID = r.Subject
	} else {
		spec.Subject = newSubject(k, spec).hash([]byte(r.Subject))
	}
	if err := s.viewDirectory(func(d *directory.Directory) {
		if r.Kind == directory.OfEmail && d.GuestSecret() != nil {
			spec.Guest = guests.Person(d.GuestSecret(), mail.Mailbox(r.Subject))
		}
	}); err != nil {
		return id, err
	}

	// Each group has its own clock, so each gets its own cutoff.
	for g := range s.Replicas.Groups() {
		spec.Until = append(spec.Until, max(now, s.Replicas.Reader(g).Now())+Wait.Milliseconds())
	}
	if _, err := s.Replicas.Commit(ctx, directoryGroup, (*directory.PutErasure)(spec)); errors.Is(err, directory.ErrConflict) {
		return id, overloaded("%d erasures are in progress", directory.MaxOpenErasures)
	} else if err != nil {
		return id, err
	}
	return id, replicas.Applied(s.Replicas.AwaitWrites(ctx, directoryGroup))
}

// await returns an erasure once this node's reads show nothing of the person, or after Wait.
func (s *Service) await(ctx context.Context, id [16]byte) (p Progress, err error) {
	wait, cancel := context.WithTimeout(ctx, Wait)
	defer cancel()

	for timedOut := false; ; {
		dir := s.Replicas.Reader(directoryGroup)
		seen := dir.Applied()
		p, err = s.progress(id)
		if err != nil {
			return p, errors.Join(err, ctx.Err())
		}
		if p.Erased {
			break
		}
		if timedOut {
			return p, errors.Join(err, ctx.Err()) // running out of Wait is no error, but the end of ctx is
		}
		timedOut = dir.WaitApplied(wait, seen+1) != nil
	}

	// Bring this node's other replicas up to date, so that the caller's next read shows the erasure.
	for g := 1; g < s.Replicas.Groups() && err == nil; g++ {
		err = s.catchUp(ctx, g)
	}
	return p, err
}

// key returns the cluster's erasure key, which the first erasure creates.
func (s *Service) key(ctx context.Context) (k key, err error) {
	var events []*directory.Listed
	read := func(d *directory.Directory) {
		k = d.ErasureKey()
		events = d.Events()
	}
	if err := s.catchUp(ctx, directoryGroup); err != nil {
		return k, err
	}
	if err := s.viewDirectory(read); err != nil || k != (key{}) {
		return k, err
	}

	// Derive the key from the oldest event if possible, so that older backups can derive it too.
	if len(events) == 0 {
		rand.Read(k[:])
	} else {
		oldest, err := s.Replicas.Placement(events[0])
		if err != nil {
			return k, err
		}
		k = keyOfEvent(oldest)
	}
	if err := s.commit(ctx, directoryGroup, &directory.SetErasureKey{Key: k}); err != nil {
		return k, err
	}
	err = s.viewDirectory(read) // another call may have been first
	return k, err
}

// Get returns the erasure with a public id. Error: ErrUnknown.
func (s *Service) Get(ctx context.Context, publicID string) (Progress, error) {
	raw, err := publicid.Encoding.DecodeString(strings.TrimPrefix(publicID, idPrefix))
	var id [16]byte
	copy(id[:], raw)
	if err != nil || PublicID(id) != publicID {
		return Progress{}, ErrUnknown
	}
	if err := s.Replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return Progress{}, err
	}
	p, err := s.progress(id)
	if !s.Replicas.MayBeBehind(ctx, err) {
		return p, err
	}
	if err := s.Replicas.CatchUpToReject(ctx, directoryGroup); err != nil {
		return p, err
	}
	return s.progress(id)
}

func (s *Service) progress(id [16]byte) (p Progress, err error) {
	err = s.viewDirectory(func(d *directory.Directory) {
		p.Erasure = d.Erasure(id)
		if p.Erasure != nil {
			p.Unpurged = s.Replicas.Node().Unpurged(d, p.Erasure)
		}
	})
	if err == nil && p.Erasure == nil {
		err = ErrUnknown
	}
	return p, err
}

const idPrefix = "erase_"

func PublicID(id [16]byte) string { return idPrefix + publicid.Encoding.EncodeToString(id[:]) }

// open returns no erasures if the directory has halted.
func (s *Service) open() (k key, open []*directory.Erasure) {
	_ = s.viewDirectory(func(d *directory.Directory) {
		all := d.Erasures()
		k = d.ErasureKey()
		open = make([]*directory.Erasure, d.OpenErasures())
		for i, left := len(all)-1, len(open); left > 0; i-- {
			if all[i].Sequence == 0 { // it is not finished
				left--
				open[left] = all[i]
			}
		}
	})
	return k, open
}
