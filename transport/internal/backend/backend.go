// Package backend is what a server serves from: a node's engine, or a gateway's mirrors.
package backend

import (
	"context"
	"io"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/internal/serving"
)

// Backend is safe for concurrent use. A gateway has only Reader and Settings, and passes all else upstream.
type Backend struct {
	Reader
	// Settings returns an event's settings. If they have not changed since known, the result has only Revision and Limited.
	Settings func(ctx context.Context, eventID string, known serving.EventRevision) (Settings, error)

	Sales
	Engine       *engine.Engine
	Node         serving.Node[engine.Place] // what Engine offers only to servers
	Office       *boxoffice.Office
	Keys         *access.Access
	Integrations *integration.Service
}

// Sales is the methods of Engine that tests replace, to get results that a real engine cannot be made to give, such as a failure
// in the middle of a download.
type Sales interface {
	Hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error)
	HoldAsync(ctx context.Context, rs []engine.HoldRequest, done func(i int, r engine.HoldResult))
	HoldByID(ctx context.Context, holdID string) (engine.Hold, error)
	Book(ctx context.Context, r engine.BookRequest) (engine.Booking, error)
	PaymentNotice(ctx context.Context, method string, h http.Header, body []byte) (engine.NoticeResult, error)
	Bookings(ctx context.Context, q engine.BookingQuery) (engine.BookingPage, error)
	Feed(ctx context.Context, q engine.FeedQuery) (engine.FeedPage, error)
	WriteEntrants(ctx context.Context, eventID string, w io.Writer) error
	Backup(ctx context.Context, w io.Writer) error
}

// Of returns the backend of a node.
func Of(e *engine.Engine) *Backend {
	office := boxoffice.Of(e)
	node := serving.Of(e)
	all := handles{e, e.Admin(), e.Rooms(), node}
	b := &Backend{Reader: all, Sales: all, Engine: e, Node: node, Office: office, Keys: e.Access(), Integrations: office.Integrations()}
	b.Settings = b.readSettings
	return b
}

type handles struct {
	*engine.Engine
	*engine.Admin
	*engine.Rooms
	serving.Node[engine.Place]
}
