package api

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the routes for packages. A package is a set of events, its nights, that are sold together with the same seat at one
// price, such as a season ticket. Its seat map combines the maps of all its nights.

const packagePath = "/v1/events/{event_id}/packages/{name}"

// packageRoutes returns the routes for packages. They check only the scope of {event_id}. The engine knows the package's other
// nights, and checks their scope.
func (a *API) packageRoutes() []Route {
	e := a.Engine
	return []Route{
		dispatch.Define("GET", "/v1/events/{event_id}/packages", access.See, scope.None, dispatch.ReadID("event_id"), e.Packages, dispatch.OK).Costly().Then(shareWithVisitors),
		dispatch.Define("PUT", packagePath, access.Make, scope.Event, readPackage, e.PutPackage, dispatch.OK).Costly(),
		dispatch.Define("DELETE", packagePath, access.Make, scope.Event, readPackageID, dispatch.WithoutResult(e.DeletePackage), dispatch.NoContent).Costly(),
		a.cached(packagePath+"/seats", a.wantPackageSeats),
		dispatch.Define("POST", packagePath+"/seats", access.Buy, scope.Event, readPackageChannel, a.packageChannelSeats, channelSeatsReply).Unaudited().Costly().ForRenewalLinks(),
	}
}

// shareWithVisitors lets shared caches keep a response only if it is for a visitor, a caller without credentials, at the default
// consistency level (engine.Stale). Callers with credentials may see more nights, packages and ticket types.
func shareWithVisitors(c *Request, res Response) (Response, error) {
	identity := c.Caller.Identity // nil for a trusted caller
	isVisitor := identity != nil && identity.Role == access.Nobody
	if !isVisitor || engine.ConsistencyFrom(c.Context()) != engine.Stale {
		return private(res), nil
	}
	res.Header = http.Header{}
	shareBriefly(res.Header)
	return res, nil
}

func readPackageID(c *Request) engine.PackageID {
	return engine.PackageID{EventID: c.Path("event_id"), Name: c.Path("name")}
}

func readPackage(c *Request) engine.PackageChange {
	return engine.PackageChange{EventID: c.Path("event_id"), Name: c.Path("name"), PackageSpec: request.Package(c.Body())}
}

// wantPackageSeats decodes a request for a package's public seat map, which buyers' pages poll, and describes it to the response
// cache.
func (a *API) wantPackageSeats(c *Request) *response.Wanted {
	q := engine.PackageSeatsQuery{EventID: dispatch.ReadID("event_id")(c), Name: c.Path("name")}
	req := seatsRequest{packed: readSeatsFormat(c.Query()) == "packed", level: engine.ConsistencyFrom(c.Context())}
	return a.wantNightsSeats(&req, fmt.Sprintf("package %q %q", q.EventID, q.Name), func(ctx context.Context, versionOnly bool) (*engine.SeatMap, error) {
		return a.Engine.PackageSeats(ctx, engine.PackageSeatsQuery{EventID: q.EventID, Name: q.Name, VersionOnly: versionOnly})
	})
}

// nightsReader reads the combined seat map of several nights, as the caller in ctx. The nights are those of a package or of a span, which
// is a sequence of consecutive events such as a hotel stay. With versionOnly it leaves out the seats, which is cheap.
type nightsReader func(ctx context.Context, versionOnly bool) (*engine.SeatMap, error)

// The values of a nightsReader's argument versionOnly.
const (
	onlyVersion = true
	wholeMap    = false
)

// wantNightsSeats describes the seat map of a package or a span to the response cache. The cache calls Now on each request to find
// the map's current version, and Read if it has no body for that version. subject names the map in the cache.
func (a *API) wantNightsSeats(req *seatsRequest, subject string, read nightsReader) *response.Wanted {
	want := req.wanted(subject)
	want.Now = func(ctx context.Context) (response.State, error) {
		_, state, err := a.nightsSeats(engine.WithConsistency(ctx, req.level), read, onlyVersion)
		return state, err
	}
	want.Read = func(ctx context.Context) ([]byte, response.State, error) {
		seatMap, state, err := a.nightsSeats(ctx, read, wholeMap)
		if err != nil {
			return nil, state, err
		}
		if req.packed { // the binary format has only seats, so the standing areas go into a header
			state.Areas = freePlaces(seatMap.Areas)
		}
		return a.renderSeats(req, seatMap, state)
	}
	return want
}

// nightsSeats reads the combined seat map of several nights, and its state for the cache. One of the nights may be unpublished, so that
// callers without credentials (visitors) cannot read the map. The state is then marked private.
func (a *API) nightsSeats(ctx context.Context, read nightsReader, versionOnly bool) (*engine.SeatMap, response.State, error) {
	seatMap, err := read(ctx, versionOnly)
	if err != nil {
		return nil, response.State{}, err
	}

	// Unless the caller is a visitor, read the version again as a visitor. If that fails, the map is private.
	identity := scope.Of(ctx) // nil for a trusted caller
	isVisitor := identity != nil && identity.Role == access.Nobody
	hiddenFromVisitors := false
	if !isVisitor {
		visitor := engine.Caller{Identity: &access.Identity{Role: access.Nobody}}
		_, err := read(engine.WithCaller(ctx, visitor), onlyVersion)
		hiddenFromVisitors = err != nil
	}
	state, err := a.withStale(ctx, seatMap.EventID, response.State{Name: seatMap.Epoch, Version: seatMap.Version, Private: hiddenFromVisitors})
	seatMap.Stale = state.Stale
	return seatMap, state, err
}

// maxHeaderAreas keeps the header near the 4 KB that proxies allow by default.
const maxHeaderAreas = 500

// freePlaces returns the value of the header Usher-Areas: the number of free places in each area, separated by commas. It returns ""
// if there are too many areas.
func freePlaces(areas []engine.AreaCount) string {
	if len(areas) > maxHeaderAreas {
		return ""
	}
	free := make([]string, len(areas))
	for i, area := range areas {
		free[i] = strconv.Itoa(area.Free)
	}
	return strings.Join(free, ",")
}

// readPackageChannel decodes a request for a package's seat map as the buyers of a channel, such as a presale, see it. The request
// gives the channel's key, or names a channel that the caller may use without a key.
func readPackageChannel(c *Request) engine.PackageSeatsQuery {
	r := readChannel(c)
	if name := c.Body().OptionalText("channel"); name != "" {
		c.Body().Forbid("cannot be combined with channel", "channel_key")
		c.Reject(scope.CheckChannel(c.Caller.Identity, name))
		r.Channels = []string{name}
	}
	return engine.PackageSeatsQuery{EventID: r.EventID, Name: c.Path("name"), ChannelKey: r.ChannelKey, Channels: r.Channels}
}

// packageChannelSeats returns a package's seat map for a channel. A wrong channel key counts against the caller's limit on
// guesses.
func (a *API) packageChannelSeats(ctx context.Context, q engine.PackageSeatsQuery) (m *engine.SeatMap, err error) {
	err = a.tryChannelKey(ctx, q.EventID, q.ChannelKey, func() (err error) {
		m, err = a.Engine.PackageSeats(ctx, q)
		return err
	})
	return m, err
}

func channelSeatsReply(m *engine.SeatMap) Response {
	areas := make([]map[string]any, len(m.Areas))
	for i, area := range m.Areas {
		areas[i] = map[string]any{"area_id": area.AreaID, "free": area.Free}
	}
	return dispatch.OK(map[string]any{"event_id": m.EventID, "epoch": m.Epoch, "version": m.Version, "packed": m.Packed, "areas": areas})
}
