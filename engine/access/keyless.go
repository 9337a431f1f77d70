package access

import (
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// While a shop migrates to API keys, it may send a request without an API key and retry it with one. This file tracks that period.
//
// A retry must get the response of the first attempt, which is stored under an idempotency key and the caller's name. So for as
// long as responses to calls without an API key may exist, a call with an API key must look for them too. The time of the last
// such call is stored in the directory, the Raft group that holds the cluster's shared data.

const (
	// responsesKept is how long the log keeps the response for an idempotency key.
	responsesKept = 24 * time.Hour
	// noteEvery is how often NoteKeyless writes.
	noteEvery = time.Hour
)

// NoteKeyless records that a call without an API key was accepted although there are API keys. It writes at most once an hour, and
// does not wait for the write.
func (acc *Access) NoteKeyless() {
	a := serviceOf(acc)

	// a.noted is the time of this node's last note. Of concurrent callers, only the one that replaces it writes.
	now := a.now().UnixMilli()
	last := a.noted.Load()
	if now-last < noteEvery.Milliseconds() || !a.noted.CompareAndSwap(last, now) {
		return
	}
	go func() {
		ctx, cancel := context.WithTimeout(a.life, 10*time.Second)
		defer cancel()
		if _, err := a.propose(ctx, &directory.NoteKeyless{At: now}); err != nil {
			a.noted.CompareAndSwap(now, last) // the next call tries again
		}
	}()
}

// FollowsKeyless reports whether a request with an API key may be the retry of one without. This holds until all stored responses to
// keyless calls have expired.
func (acc *Access) FollowsKeyless() (bool, error) {
	a := serviceOf(acc)
	ring, err := a.currentKeys()
	if err != nil || len(ring.keys) == 0 {
		return false, err
	}

	// Calls without an API key were accepted until the first API key was created. They may also have been accepted for up to
	// noteEvery after ring.keyless, the time that NoteKeyless last recorded.
	last := max(ring.keys[0].Created, ring.keyless+noteEvery.Milliseconds())
	return a.now().UnixMilli() < last+responsesKept.Milliseconds(), nil
}
