// Package boxoffice has the calls that a venue needs around its sales: guest checkout, mail, money that moves without a change of
// tickets, door lists, season passes and renewals, venue profiles, and reports. [Of] returns them for an open engine:
//
//	office := boxoffice.Of(e)
//	list, err := office.DoorList(ctx, boxoffice.DoorListQuery{EventID: id})
//
// Selling, changing and cancelling bookings, and checking tickets in, are methods of [engine.Engine]. Its rules for callers,
// consistency, idempotency keys and errors apply here too.
package boxoffice

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/backstage"
)

// Office is the box office of an engine. It has no state of its own, and its methods are safe for concurrent use.
type Office struct {
	impl any // *instance, hidden to keep builds fast: see engine/instance.go
}

// Of returns the box office of e. If e is nil, unopened or closed, its methods return the same errors as those of e.
//
//go:noinline
func Of(e *engine.Engine) *Office { return &Office{newInstance(e)} }

type instance struct {
	*backstage.Engine[engine.Booking]
	engine *engine.Engine
}

func newInstance(e *engine.Engine) *instance { return &instance{backstage.Of[engine.Booking](e), e} }

// instanceOf treats a nil or zero Office as that of a nil engine.
func instanceOf(o *Office) *instance {
	if o == nil || o.impl == nil {
		return newInstance(nil)
	}
	return o.impl.(*instance)
}
