package continuous

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// Store is the object store that holds the backup. objectstore.Store in package engine documents the methods.
type Store interface {
	Put(ctx context.Context, name string, data []byte) error
	Get(ctx context.Context, name string) ([]byte, error)
	List(ctx context.Context, dir string) iter.Seq2[string, error]
	Delete(ctx context.Context, name string) error
}

// scanner is a Store that can resume a listing, and reports modification times: see objectstore.Scanner.
type scanner interface {
	Scan(ctx context.Context, dir, after string, visit func(name string, modified time.Time) bool) error
}

type listed struct {
	name     string
	modified time.Time // by the store's clock; zero unless the store implements scanner
}

const (
	// A call may take callTimeout, and a second for each bytesPerSecond. A retry may take twice as long as the attempt before it,
	// up to maxDoublings times, so that a hung connection is given up early and a slow store still works.
	callTimeout    = 5 * time.Second
	bytesPerSecond = 512 << 10
	maxDoublings   = 5

	firstBackoff = 100 * time.Millisecond
)

// location wraps a Store with timeouts, retries and checksums.
type location struct {
	store      Store
	attempts   int // how many times each call is tried; 0 means until the context ends
	maxBackoff time.Duration
	// attempt, if not nil, wraps each attempt of a call, to catch panics and record errors.
	attempt func(ctx context.Context, method string, call func() error) error
}

// do calls f with a timeout and retries. size is the number of bytes that f may transfer, and lengthens the timeout.
func (loc *location) do(ctx context.Context, method, name string, size int, f func(context.Context) error) error {
	return loc.retry(ctx, method, name, size, func(timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		return f(ctx)
	})
}

// retry is do for an f that applies the timeout itself.
func (loc *location) retry(ctx context.Context, method, name string, size int, f func(timeout time.Duration) error) error {
	timeout := callTimeout + time.Duration(size)*time.Second/bytesPerSecond
	backoff := firstBackoff
	for try := 0; ; try++ {
		call := func() error {
			if err := f(timeout << min(try, maxDoublings)); err != nil {
				return fmt.Errorf("%s %s: %w", method, name, err)
			}
			return nil
		}
		var err error
		if loc.attempt == nil {
			err = call()
		} else {
			err = loc.attempt(ctx, method, call)
		}
		switch {
		case err == nil:
			return nil
		case try+1 == loc.attempts:
			return fmt.Errorf("usher: backup store: %w", err)
		case !clock.Sleep(ctx, backoff):
			return fmt.Errorf("usher: backup store: %w (%v)", ctx.Err(), err)
		}
		backoff = min(2*backoff, loc.maxBackoff)
	}
}

func (loc *location) put(ctx context.Context, name string, data []byte) error {
	return loc.do(ctx, "Put", name, len(data), func(ctx context.Context) error { return loc.store.Put(ctx, name, data) })
}

func (loc *location) delete(ctx context.Context, name string) error {
	return loc.do(ctx, "Delete", name, 0, func(ctx context.Context) error { return loc.store.Delete(ctx, name) })
}

// get returns a *badObject error for a missing or corrupt object.
func (loc *location) get(ctx context.Context, name string) (o *object, err error) {
	const typicalBytes = payloadBytes / 4 // a guess, for the timeout

	// The bytes may have been corrupted on the way, so download a corrupt object twice.
	for range 2 {
		var data []byte
		missing := false
		err = loc.do(ctx, "Get", name, typicalBytes, func(ctx context.Context) (err error) {
			data, err = loc.store.Get(ctx, name)
			missing = errors.Is(err, fs.ErrNotExist)
			if missing { // not worth a retry
				return nil
			}
			return err
		})
		switch {
		case err != nil:
			return nil, err
		case missing:
			return nil, &badObject{name, "it is missing"}
		}
		o, err = decodeObject(name, data)
		if !isBad(err) {
			break
		}
	}
	return o, err
}

// scan calls visit with the objects below dir whose names are greater than after, in order and once each, until it returns false.
// visit must not block. A list can have thousands of pages, so the timeout is for each name, and a retry continues where the list
// broke off if the store can do that.
func (loc *location) scan(ctx context.Context, dir, after string, visit func(listed) bool) error {
	return loc.retry(ctx, "List", dir, payloadBytes, func(timeout time.Duration) (err error) {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		idleTimer := time.AfterFunc(timeout, func() { cancel(context.DeadlineExceeded) })
		defer idleTimer.Stop()

		// A retry skips the names that have been visited.
		next := func(name string, modified time.Time) bool {
			idleTimer.Reset(timeout)
			if name <= after {
				return true
			}
			after = name
			return visit(listed{name, modified})
		}

		if s, ok := loc.store.(scanner); ok {
			err = s.Scan(ctx, dir, after, next)
		} else {
			for name, listErr := range loc.store.List(ctx, dir) {
				err = listErr
				if err != nil || !next(name, time.Time{}) {
					break
				}
			}
		}
		if err != nil && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		return err
	})
}

func listParsed[T any](ctx context.Context, loc *location, dir string, parse func(name string) (T, bool)) (all []T, err error) {
	err = loc.scan(ctx, dir, "", func(o listed) bool {
		if v, ok := parse(o.name); ok {
			all = append(all, v)
		}
		return true
	})
	return all, err
}

func (loc *location) names(ctx context.Context, dir string) ([]string, error) {
	return listParsed(ctx, loc, dir, func(name string) (string, bool) { return name, true })
}

// checkpoints returns the location's checkpoints, the oldest first.
func (loc *location) checkpoints(ctx context.Context) ([]checkpointName, error) {
	return listParsed(ctx, loc, checkpointDir, parseCheckpointName)
}

// manifest returns a *badObject error for a missing or corrupt manifest.
func (loc *location) manifest(ctx context.Context, c checkpointName) (*manifest, error) {
	o, err := loc.get(ctx, c.String())
	if err != nil {
		return nil, err
	}
	m := new(manifest)
	if err := o.readHeader(m); err != nil {
		return nil, err
	}
	if len(m.Groups) < 2 {
		return nil, &badObject{o.name, "it has no groups"}
	}
	return m, nil
}

type listedSegment struct {
	segmentName
	modified time.Time
}

// chain lists a run's segments from upTo down to from, leaving out missing ones. It includes the first that it finds even if that
// is below from, so with both bounds at maxSeq it returns only the newest. Of several segments with one number, it keeps the one
// that the following segment has continued, or else the one listed last.
func (loc *location) chain(ctx context.Context, run checkpointID, from, upTo uint64) (chain []listedSegment, err error) {
	after := ""
	if upTo < maxSeq {
		after = segmentPrefix(run, upTo)
	}

	err = loc.scan(ctx, runDir(run), after, func(o listed) bool {
		name, ok := parseSegmentName(o.name)
		if !ok {
			return true
		}
		segment := listedSegment{name, o.modified}
		last := len(chain) - 1
		switch {
		case len(chain) == 0:
			chain = append(chain, segment)
		case segment.seq == chain[last].seq:
			keptWasContinued := last > 0 && chain[last].writer == chain[last-1].previous
			if !keptWasContinued {
				chain[last] = segment
			}
		case segment.seq < from:
			return false
		default:
			chain = append(chain, segment)
		}
		return true
	})
	return chain, err
}
