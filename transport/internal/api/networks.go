package api

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) networkRoutes() []Route {
	const path = "/v1/events/{event_id}/networks"
	admin := a.Engine.Admin()
	return []Route{
		dispatch.Define("GET", path, access.Read, scope.Event, dispatch.ReadID("event_id"), admin.Networks, dispatch.OK).Costly(),
		dispatch.Define("DELETE", path+"/{network_id}", access.Run, scope.Event, readNetworkRemoval, admin.RemoveNetwork, dispatch.OK).Costly(),
	}
}

func readNetworkRemoval(c *Request) guest.NetworkRemoval {
	c.IdempotencyKey() // only the request's attempt uses it
	return guest.NetworkRemoval{EventID: c.Path("event_id"), NetworkID: c.Path("network_id")}
}
