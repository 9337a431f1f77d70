// Package backstage is the only way from package engine/boxoffice to the state of an engine. It lets both packages validate, read
// and commit with the same code.
//
// Package engine imports this one, so engine.Booking appears here as a type parameter.
package backstage

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/boxoffice/venues"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/shard"
)

// Hook returns the *Engine of an *engine.Engine, also of a nil one. Package engine sets it.
var Hook func(engine any) any

// Of returns the inside of an *engine.Engine. If that is nil or was never opened, the result has only Steps, whose checks fail.
func Of[Booking any](engine any) *Engine[Booking] { return Hook(engine).(*Engine[Booking]) }

type Engine[Booking any] struct {
	Steps[Booking]

	// From engine.Config.
	Wall          func() time.Time
	TokenAudience string
	SendsMail     bool

	// Shared with package engine.
	Replicas *replicas.Set
	Catalog  *catalog.Catalog
	Access   *access.Access
	Events   *events.Manager
	Queues   *queue.Queues
	Payments *checkout.Service
	Outbox   *webhooks.Outbox
	Mail     *mailing.Service
	Renewals *renewals.Reporter

	// Only the box office uses these. They are kept here so that an engine has one of each.
	Reports        *report.Service
	Drafts         *draft.Service
	Integrations   *integration.Service
	DoorLists      tickets.Lists
	Profiles       venues.Cache
	GuestAddresses guests.AddressGauge
}

// Steps are the functions of package engine that have these names, and are documented there. An operation begins with Check,
// CheckReady, Find or [Read]: only after one of them has succeeded may it use the other fields of Engine.
type Steps[Booking any] struct {
	Check           func(context.Context) error
	CheckReady      func(ctx context.Context, invalid ...error) error
	Find            Find
	NeedWholeVenues func(ctx context.Context, action string) error
	EntryID         func(id string) catalog.Target // partyID

	IdempotencyKey func(ctx context.Context, operation, key string) txn.Key
	Rejection      func(*catalog.Event, *shard.Result) error // for txn.Commit
	IfRevision     func(ctx context.Context, op txn.Op[Booking], n uint32, revision string) txn.Op[Booking]
	ChangeTickets  func(ctx context.Context, change *bookings.Change, prepare func(*catalog.Event) error, op txn.Op[uint64]) (uint64, error)
	CountMail      func(ctx context.Context, to string) error

	ReadBooking  func(ctx context.Context, ref *catalog.Event, n uint32, reader txn.Reader) (Booking, error) // as it is now
	BookingAfter func(ctx context.Context, n uint32) func(*catalog.Event, *shard.Result) (Booking, error)
	ScanStock    func(ctx context.Context, ref *catalog.Event, channel string, at int64, visit func(progress.Category)) (*progress.Stock, error)
}

// Find resolves a target to an event and the number of a record in it. It fails if the engine is closed, or with the first
// non-nil error in invalid.
type Find func(ctx context.Context, target catalog.Target, invalid ...error) (*catalog.Event, uint32, error)

func Read[T any](ctx context.Context, find Find, target catalog.Target, fn func(v txn.View, n uint32) (T, error), invalid ...error) (T, error) {
	var out, none T
	ref, n, err := find(ctx, target, invalid...)
	if err == nil {
		err = txn.Read(ctx, ref, func(v txn.View) (err error) {
			out, err = fn(v, n)
			return err
		})
	}
	if err != nil {
		return none, err
	}
	return out, nil
}

func Commit[T, Booking any](ctx context.Context, e *Steps[Booking], op txn.Op[T]) (T, error) {
	return txn.Commit(ctx, op, e.Rejection)
}
