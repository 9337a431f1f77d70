package access

import (
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// While a shop migrates to API keys, it may send a request without a key and retry it with one. Responses are stored under the
// caller's name, so a call with a key must also look for keyless responses for as long as any may exist.

const (
	// responsesKept is how long the log keeps the response for an idempotency key.
	responsesKept = 24 * time.Hour
	noteEvery     = time.Hour
)

// NoteKeyless records that a call without an API key was accepted although there are keys. It writes at most once an hour, in the
// background.
func (acc *Access) NoteKeyless() {
	a := serviceOf(acc)

	now := a.now().UnixMilli()
	last := a.noted.Load()
	if now-last < noteEvery.Milliseconds() || !a.noted.CompareAndSwap(last, now) {
		return
	}
	go func() {
		ctx, cancel := context.WithTimeout(a.life, 10*time.Second)
		defer cancel()
		if _, err := a.propose(ctx, &directory.NoteKeyless{At: now}); err != nil {
			a.noted.CompareAndSwap(now, last)
		}
	}()
}

// FollowsKeyless reports whether a request with an API key may be the retry of one without, whose response is still stored.
func (acc *Access) FollowsKeyless() (bool, error) {
	a := serviceOf(acc)
	ring, err := a.currentKeys()
	if err != nil || len(ring.keys) == 0 {
		return false, err
	}

	// Keyless calls were accepted until the first key was created, and may have been for up to noteEvery after the last note.
	last := max(ring.keys[0].Created, ring.keyless+noteEvery.Milliseconds())
	return a.now().UnixMilli() < last+responsesKept.Milliseconds(), nil
}
