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

// This file reads an event from this node's replica, which may lag behind the leader. The caller names the event by a
// *catalog.Event, an immutable version of its settings and chart. The functions here see to it that the state that the caller reads
// belongs to the same version, and that a request is not rejected merely because the replica lags.

// Read calls fn with a view that is as fresh as the consistency level in ctx demands. If fn rejects the request, the replica catches
// up with the leader, and fn is called again.
func Read(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	if err := ref.Replicas.AwaitFreshness(ctx, ref.Group); err != nil {
		return err
	}
	return ref.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() error { return Local(ctx, ref, fn) })
}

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

// Confirm calls fn, which checks a request against an event's chart, settings or state. If fn rejects the request, the replica
// catches up with the leader, and fn is called again with the event as it is then.
func Confirm(ctx context.Context, ref *catalog.Event, fn func(*catalog.Event) error) error {
	hasCaughtUp := false
	return ref.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() (err error) {
		if hasCaughtUp {
			ref, err = ref.Catalog.Local(ctx, ref)
			if err != nil {
				return err
			}
		}
		hasCaughtUp = true // by the time of the next call
		return fn(ref)
	})
}

// Local calls fn once with what this replica has now, without waiting for the leader. It is for the later steps of a read or a
// commit. If the event was evicted from memory, Local loads it first.
func Local(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	unpin := ref.Replicas.Reader(ref.Group).Pin(ref.No)
	defer unpin()
	return local(ctx, ref, fn)
}

// local calls fn once under the group's read lock, with settings that match the state. It does not load an evicted event.
func local(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	for {
		// Call fn, unless the event's settings have changed since ref was made.
		var err error
		stale := false
		group := ref.Replicas.Reader(ref.Group)
		viewErr := group.ViewOffice(func(office *boxoffice.Office) {
			stale = office.SettingsVersion(ref.No) != ref.Version
			if !stale {
				err = fn(View{Event: ref, Office: office, Now: group.Now()})
			}
		})
		if !stale {
			return cmp.Or(viewErr, err)
		}

		// Get the current settings, outside the lock, and try again.
		ref, err = ref.Catalog.Reload(ctx, ref)
		if err != nil {
			return err
		}
	}
}

// Get returns the value that fn computes from what this replica has now. Like Local, it does not wait for the leader.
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
	Fresh Reader = true  // waits for the consistency level, and catches up before it rejects, as Read does
	AsIs  Reader = false // uses what the replica has now, as Local does
)

// View calls fn with a view of the event: through Read if r is Fresh, and otherwise through Local.
func (r Reader) View(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	if r == Fresh {
		return Read(ctx, ref, fn)
	}
	return Local(ctx, ref, fn)
}

// ViewHead calls fn with a view that is as fresh as r demands, but does not load an evicted event. So fn may read only View.Head,
// and what the box office knows without the archive.
func (r Reader) ViewHead(ctx context.Context, ref *catalog.Event, fn func(View) error) error {
	if r == AsIs {
		return local(ctx, ref, fn)
	}
	if err := ref.Replicas.AwaitFreshness(ctx, ref.Group); err != nil {
		return err
	}
	return ref.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() error { return local(ctx, ref, fn) })
}

// Event calls fn with a group's seats as this replica has them now, so that fn can read the holds or bookings of one event. If that
// event was evicted, it is loaded first. An error means that the replica has stopped.
func Event(set *replicas.Set, group int, event uint32, fn func(*shard.State)) error {
	reader := set.Reader(group)
	unpin := reader.Pin(event)
	defer unpin()
	return reader.View(fn)
}

// Group calls fn with a group's seats as this replica has them now. It is for reads that concern the whole group, or that do not
// depend on an event's settings. An error means that the replica has stopped.
func Group(set *replicas.Set, group int, fn func(*shard.State)) error {
	return set.Reader(group).View(fn)
}
