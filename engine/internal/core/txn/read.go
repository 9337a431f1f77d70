// Package txn has the two protocols that operations on an event follow, so that no operation spells them out:
//
//   - [Read] waits until this replica is as fresh as the caller asks, gives a consistent view of the event, and catches up
//     with the leader before it rejects the request.
//   - [Commit] hashes the idempotency key, builds the command, waits for the cluster version that it needs, retries after
//     conflicts and elections, reads the response back, and marks errors with the outcome of the write. Before it rejects a
//     request without the log, it catches up with the leader and looks for the result of an earlier attempt.
//
// Claims have a pipeline of their own, which batches them: see package claims.
package txn

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// View is an event and the state of its group at one moment. It is valid only while the function that gets it runs. That
// function holds the group's read lock, so it must be quick, and must not read again or propose.
type View struct {
	*catalog.Event                           // with the settings and the chart that the state has
	Office         *boxoffice.Office         // of the event's group
	Now            int64                     // log time, in unix ms
	others         map[uint32]*catalog.Event // by number: see WithNights
}

// Seats returns the seats, holds and checkouts of all events in the group.
func (v View) Seats() *shard.State { return v.Office.Seats() }

// Inventory returns the seats, holds and bookings of the event.
func (v View) Inventory() *inventory.Event { return v.Office.Seats().Event(v.No) }

// Head returns the settings and totals of the event.
func (v View) Head() inventory.Head { return v.Office.Seats().Head(v.No) }

// Read calls fn with a view that has the consistency level of ctx. If fn rejects the request, the replica catches up with the
// leader, and fn is called again.
func Read(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	if err := ref.Replicas.AwaitFreshness(ctx, ref.Group); err != nil {
		return err
	}
	return ref.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() error { return Local(ctx, ref, fn) })
}

// Confirm calls fn, which checks a request against an event's chart, settings or state. If fn rejects the request, the replica
// catches up with the leader, and fn is called again with the event as it is then.
func Confirm(ctx context.Context, ref *catalog.Event, fn func(*catalog.Event) error) error {
	again := false
	return ref.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() (err error) {
		if again {
			ref, err = ref.Catalog.Local(ctx, ref)
			if err != nil {
				return err
			}
		}
		again = true
		return fn(ref)
	})
}

// Local calls fn once with what this replica has now, without waiting. It is for the later steps of a read or a commit.
func Local(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	defer ref.Replicas.Reader(ref.Group).Pin(ref.No)()
	return local(ctx, ref, fn)
}

// local is Local without loading an evicted event first.
func local(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	for {
		var err error
		stale := false
		g := ref.Replicas.Reader(ref.Group)
		viewErr := g.ViewOffice(func(o *boxoffice.Office) {
			stale = o.SettingsVersion(ref.No) != ref.Version
			if !stale {
				err = fn(View{ref, o, g.Now(), nil})
			}
		})
		if !stale {
			return cmp.Or(viewErr, err)
		}
		ref, err = ref.Catalog.Reload(ctx, ref)
		if err != nil {
			return err
		}
	}
}

// Get is Local for a function that returns a value.
func Get[T any](ctx context.Context, ref *catalog.Event, fn func(View) (T, error)) (out T, err error) {
	err = Local(ctx, ref, func(v View) (err error) {
		out, err = fn(v)
		return err
	})
	return out, err
}

// Reader chooses between Read and Local, for code that serves both as a whole read and as a step of another operation. It is
// not a function type, because a call through one would move what fn captures to the heap.
type Reader bool

// The readers.
const (
	Fresh Reader = true  // Read
	AsIs  Reader = false // Local
)

// View calls Read or Local.
func (r Reader) View(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	if r == Fresh {
		return Read(ctx, ref, fn)
	}
	return Local(ctx, ref, fn)
}

// ViewHead is View for a function that reads only View.Head, and what the box office knows without the archive. It does not load an
// evicted event.
func (r Reader) ViewHead(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	if r == AsIs {
		return local(ctx, ref, fn)
	}
	if err := ref.Replicas.AwaitFreshness(ctx, ref.Group); err != nil {
		return err
	}
	return ref.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() error { return local(ctx, ref, fn) })
}

// Event is Group for a function that reads the holds or bookings of one event. An evicted event is loaded first.
func Event(set *replicas.Set, group int, event uint32, fn func(*shard.State)) error {
	g := set.Reader(group)
	defer g.Pin(event)()
	return g.View(fn)
}

// Group is Local for what concerns a whole group, or does not depend on an event's settings. Its error means that the
// replica has stopped.
func Group(set *replicas.Set, group int, fn func(*shard.State)) error {
	return set.Reader(group).View(fn)
}
