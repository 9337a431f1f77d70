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

// Read calls fn at the consistency level in ctx. If fn rejects the request, the replica catches up with the leader, and fn is
// called again.
func Read(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	if err := event.Replicas.AwaitFreshness(ctx, event.Group); err != nil {
		return err
	}
	return event.Replicas.RetryAfterCatchUp(ctx, event.Group, func() error { return Local(ctx, event, fn) })
}

// ForPreview begins the preview of a write. People act on a preview, for example by collecting its amount, so it must see every
// acknowledged write, whatever the caller's consistency level. It returns the current event, and a context whose reads wait for
// the leaders of other groups too.
func ForPreview(ctx context.Context, event *catalog.Event) (context.Context, *catalog.Event, error) {
	ctx = replicas.OneRead(replicas.WithLevel(ctx, replicas.Linearizable))
	if err := event.Replicas.AwaitFreshness(ctx, event.Group); err != nil {
		return ctx, nil, err
	}
	event, err := event.Catalog.Local(ctx, event)
	return ctx, event, err
}

// View is an event and its group's state at one moment. It is valid only within the function that gets it. That function holds
// the group's read lock, so it must be quick, and must not read again or propose.
type View struct {
	*catalog.Event // with the settings and the chart that the state has
	Office         *boxoffice.Office
	Now            int64                     // log time, in unix ms
	others         map[uint32]*catalog.Event // loaded by WithNights, by number
}

func (v View) Seats() *shard.State { return v.Office.Seats() }

func (v View) Inventory() *inventory.Event { return v.Office.Seats().Event(v.No) }

// Head stays in memory even if the event is evicted.
func (v View) Head() inventory.Head { return v.Office.Seats().Head(v.No) }

// Confirm calls fn, which checks a request, without a lock and without waiting first. If fn rejects the request, the replica
// catches up with the leader, and fn is called again with the current event.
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

// Local calls fn once with what this replica has now, after loading the event if it was evicted. It is for the later steps of a
// read or a commit.
func Local(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	unpin := event.Replicas.Reader(event.Group).Pin(event.No)
	defer unpin()
	return local(ctx, event, fn)
}

// local is Local without loading an evicted event.
func local(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	for {
		var err error
		stale := false
		group := event.Replicas.Reader(event.Group)
		viewErr := group.ViewOffice(func(office *boxoffice.Office) {
			stale = event.IsStaleIn(office)
			if !stale {
				err = fn(View{Event: event, Office: office, Now: group.Now()})
			}
		})
		if !stale {
			return cmp.Or(viewErr, err)
		}

		// Reload outside the lock.
		event, err = event.Catalog.Reload(ctx, event)
		if err != nil {
			return err
		}
	}
}

// Get is Local for a function with a result.
func Get[T any](ctx context.Context, event *catalog.Event, fn func(View) (T, error)) (out T, err error) {
	err = Local(ctx, event, func(v View) (err error) {
		out, err = fn(v)
		return err
	})
	return out, err
}

// Reader chooses between Read and Local. It is not a function type, because a call through one would move fn's captures to the heap.
type Reader bool

const (
	Fresh Reader = true  // Read
	AsIs  Reader = false // Local
)

func (r Reader) View(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	if r == Fresh {
		return Read(ctx, event, fn)
	}
	return Local(ctx, event, fn)
}

// ViewHead is View without loading an evicted event. So fn may read only View.Head, and the records of View.Office that stay in memory.
func (r Reader) ViewHead(ctx context.Context, event *catalog.Event, fn func(View) error) error {
	if r == AsIs {
		return local(ctx, event, fn)
	}
	if err := event.Replicas.AwaitFreshness(ctx, event.Group); err != nil {
		return err
	}
	return event.Replicas.RetryAfterCatchUp(ctx, event.Group, func() error { return local(ctx, event, fn) })
}

// Event calls fn with the group's state on this replica, after loading the event if it was evicted. An error means that the
// replica has stopped.
func Event(set *replicas.Set, group int, event uint32, fn func(*shard.State)) error {
	reader := set.Reader(group)
	unpin := reader.Pin(event)
	defer unpin()
	return reader.View(fn)
}

// LookUp is Event for a function that calls the group's look-ups.
func LookUp(event *catalog.Event, fn func(*shard.State)) error {
	reader := event.Replicas.Reader(event.Group)
	unpin := reader.Pin(event.No)
	defer unpin()
	return reader.LookUp(func(o *boxoffice.Office) { fn(o.Seats()) })
}

// Group is like Event, for reads that concern the whole group or do not depend on an event's settings.
func Group(set *replicas.Set, group int, fn func(*shard.State)) error {
	return set.Reader(group).View(fn)
}

// Office is Group for a read that also needs the box office.
func Office(set *replicas.Set, group int, fn func(*boxoffice.Office)) error {
	return set.Reader(group).ViewOffice(fn)
}
