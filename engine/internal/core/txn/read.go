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

// This file reads an event from this node's replica, which may lag behind the leader. The caller names the event by a *catalog.Event, an
// immutable copy of its settings and chart. If that copy is outdated, the functions that pass a View reload it.
//
// Read waits until the replica is fresh enough, and catches up with the leader before it rejects a request. Local and Get use whatever
// the replica has now. Confirm takes no lock and does not wait first, but catches up and checks again after a rejection.

// Read calls fn with a view that is as fresh as the consistency level in ctx demands. If fn rejects the request, the replica catches
// up with the leader, and fn is called again.
func Read(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	if err := event.Replicas.AwaitFreshness(ctx, event.Group); err != nil {
		return err
	}
	return event.Replicas.RetryAfterCatchUp(ctx, event.Group, func() error { return Local(ctx, event, fn) })
}

// ForPreview begins the preview of a write. People act on a preview, for example by collecting its amount, so it must know every write
// that was acknowledged before it, whatever consistency level the caller has set. ForPreview waits for the leader of the event's group,
// and returns the current event, and a context whose reads wait for the leaders of other groups too.
func ForPreview(ctx context.Context, event *catalog.Event) (context.Context, *catalog.Event, error) {
	ctx = replicas.OneRead(replicas.WithLevel(ctx, replicas.Linearizable))
	if err := event.Replicas.AwaitFreshness(ctx, event.Group); err != nil {
		return ctx, nil, err
	}
	event, err := event.Catalog.Local(ctx, event)
	return ctx, event, err
}

// View is an event and the state of its group (the events that share its Raft log) at one moment. It is valid only while the function
// that gets it runs. That function holds the group's read lock, so it must be quick, and must not read again or propose.
type View struct {
	*catalog.Event                           // with the settings and the chart that the state has
	Office         *boxoffice.Office         // the state of the event's group: its seats, orders and payments
	Now            int64                     // log time, in unix ms
	others         map[uint32]*catalog.Event // further events of the group that WithNights has loaded, by number
}

// Seats returns the seats, holds and checkouts of all events in the group.
func (v View) Seats() *shard.State { return v.Office.Seats() }

// Inventory returns the seats, holds and bookings of the event. No comes from the embedded Event, and is the event's number in its group.
func (v View) Inventory() *inventory.Event { return v.Office.Seats().Event(v.No) }

// Head returns the settings and totals of the event, which stay in memory even if the event is evicted.
func (v View) Head() inventory.Head { return v.Office.Seats().Head(v.No) }

// Confirm calls fn, which checks a request against an event's chart, settings or state. If fn rejects the request, the replica
// catches up with the leader, and fn is called again with the event as it is then.
func Confirm(ctx context.Context, event *catalog.Event, fn func(*catalog.Event) error) error {
	hasCaughtUp := false
	return event.Replicas.RetryAfterCatchUp(ctx, event.Group, func() (err error) {
		if hasCaughtUp {
			event, err = event.Catalog.Local(ctx, event)
			if err != nil {
				return err
			}
		}
		hasCaughtUp = true // by the time of the next call
		return fn(event)
	})
}

// Local calls fn once with what this replica has now, without waiting for the leader. It is for the later steps of a read or a
// commit. If the event was evicted from memory, Local loads it first.
func Local(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	unpin := event.Replicas.Reader(event.Group).Pin(event.No)
	defer unpin()
	return local(ctx, event, fn)
}

// local calls fn once under the group's read lock, with settings that match the state. It does not load an evicted event.
func local(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	for {
		// Call fn, unless the settings have changed since this copy of the event was made.
		var err error
		stale := false
		group := event.Replicas.Reader(event.Group)
		viewErr := group.ViewOffice(func(office *boxoffice.Office) {
			stale = office.SettingsVersion(event.No) != event.Version
			if !stale {
				err = fn(View{Event: event, Office: office, Now: group.Now()})
			}
		})
		if !stale {
			return cmp.Or(viewErr, err)
		}

		// Get the current settings, outside the lock, and try again.
		event, err = event.Catalog.Reload(ctx, event)
		if err != nil {
			return err
		}
	}
}

// Get returns the value that fn computes from what this replica has now. Like Local, it does not wait for the leader.
func Get[T any](ctx context.Context, event *catalog.Event, fn func(View) (T, error)) (out T, err error) {
	err = Local(ctx, event, func(v View) (err error) {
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
func (r Reader) View(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	if r == Fresh {
		return Read(ctx, event, fn)
	}
	return Local(ctx, event, fn)
}

// ViewHead calls fn with a view that is as fresh as r demands, but does not load an evicted event. So fn may read only View.Head, and
// those records of View.Office that stay in memory when an event is evicted to the archive on disk.
func (r Reader) ViewHead(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	if r == AsIs {
		return local(ctx, event, fn)
	}
	if err := event.Replicas.AwaitFreshness(ctx, event.Group); err != nil {
		return err
	}
	return event.Replicas.RetryAfterCatchUp(ctx, event.Group, func() error { return local(ctx, event, fn) })
}

// Event calls fn with a group's seats as this replica has them now, so that fn can read the holds or bookings of one event. If that
// event was evicted, it is loaded first. An error means that the replica has stopped.
func Event(set *replicas.Set, group int, event uint32, fn func(*shard.State)) error {
	reader := set.Reader(group)
	unpin := reader.Pin(event)
	defer unpin()
	return reader.View(fn)
}

// LookUp is like Event, for a function that calls the look-ups of the event's group.
func LookUp(event *catalog.Event, fn func(*shard.State)) error {
	reader := event.Replicas.Reader(event.Group)
	unpin := reader.Pin(event.No)
	defer unpin()
	return reader.LookUp(func(o *boxoffice.Office) { fn(o.Seats()) })
}

// Group calls fn with a group's seats as this replica has them now. It is for reads that concern the whole group, or that do not
// depend on an event's settings. An error means that the replica has stopped.
func Group(set *replicas.Set, group int, fn func(*shard.State)) error {
	return set.Reader(group).View(fn)
}
