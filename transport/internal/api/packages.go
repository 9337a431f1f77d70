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

const packagePath = "/v1/events/{event_id}/packages/{name}"

// packageRoutes checks only the scope of {event_id}. The engine checks the other nights.
func (a *API) packageRoutes() []Route {
	e := a.Engine
	return []Route{
		dispatch.Define("GET", "/v1/events/{event_id}/packages", access.See, scope.None, dispatch.ReadID("event_id"), e.Packages, dispatch.OK).Costly().Then(shareWithVisitors),
		dispatch.Define("PUT", packagePath, access.Make, scope.Event, readPackage, e.PutPackage, dispatch.OK).Costly().Replaces(),
		dispatch.Define("DELETE", packagePath, access.Make, scope.Event, readPackageID, dispatch.WithoutResult(e.DeletePackage), dispatch.NoContent).Costly().Replaces(),
		a.cached(packagePath+"/seats", a.wantPackageSeats),
		dispatch.Define("POST", packagePath+"/seats", access.Buy, scope.Event, readPackageChannel, a.packageChannelSeats, channelSeatsReply).Unaudited().Costly().ForRenewalLinks(),
	}
}

// shareWithVisitors shares only responses to callers without credentials. Others may see more nights, packages and ticket types.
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

func (a *API) wantPackageSeats(c *Request) *response.Wanted {
	q := engine.PackageSeatsQuery{EventID: dispatch.ReadID("event_id")(c), Name: c.Path("name")}
	req := seatsRequest{packed: readSeatsFormat(c.Query()) == "packed", level: engine.ConsistencyFrom(c.Context())}
	return a.wantNightsSeats(&req, fmt.Sprintf("package %q %q", q.EventID, q.Name), func(ctx context.Context, versionOnly bool) (*engine.SeatMap, error) {
		return a.Engine.PackageSeats(ctx, engine.PackageSeatsQuery{EventID: q.EventID, Name: q.Name, VersionOnly: versionOnly})
	})
}

// nightsReader reads the combined seat map of a package or a span. With versionOnly it leaves out the seats, which is cheap.
type nightsReader func(ctx context.Context, versionOnly bool) (*engine.SeatMap, error)

const (
	onlyVersion = true
	wholeMap    = false
)

// wantNightsSeats caches the map under the name subject.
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

// nightsSeats returns the combined map and its cache state. The state is private if visitors cannot read the map, as when a night
// is unpublished.
func (a *API) nightsSeats(ctx context.Context, read nightsReader, versionOnly bool) (*engine.SeatMap, response.State, error) {
	seatMap, err := read(ctx, versionOnly)
	if err != nil {
		return nil, response.State{}, err
	}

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

// freePlaces returns the header Usher-Areas, or "" if there are too many areas.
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

func readPackageChannel(c *Request) engine.PackageSeatsQuery {
	r := readChannel(c)
	if name := c.Body().OptionalText("channel"); name != "" {
		c.Body().Forbid("cannot be combined with channel", "channel_key")
		c.Reject(scope.CheckChannel(c.Caller.Identity, name))
		r.Channels = []string{name}
	}
	return engine.PackageSeatsQuery{EventID: r.EventID, Name: c.Path("name"), ChannelKey: r.ChannelKey, Channels: r.Channels}
}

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
