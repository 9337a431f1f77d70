package mirror

import "github.com/usherhq/usher/transport/internal/gateway/link"

// These queries carry the methods of [SeatSource] and [RoomSource] over a link, the websocket from a gateway to its upstream. Each
// constant is the query's name on the wire, and its type names the request and the result.
const (
	SeatsQuery     link.Query[SeatsRequest, SeatsResponse]         = "seats"
	ChartQuery     link.Query[ChartRequest, ChartResponse]         = "chart"
	HeatQuery      link.Query[HeatRequest, HeatResponse]           = "heat"
	PositionsQuery link.Query[PositionsRequest, PositionsResponse] = "places"
	ProgressQuery  link.Query[ProgressRequest, ProgressResponse]   = "progress"
)
