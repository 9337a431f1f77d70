package link

import (
	"github.com/usherhq/usher/transport/internal/gateway/lines"
	"github.com/usherhq/usher/transport/internal/gateway/mirror"
)

// The queries of the mirrors: the methods of [mirror.Source] and [lines.Source].
const (
	Seats    Query[mirror.SeatsRequest, mirror.SeatsResponse]     = "seats"
	Chart    Query[mirror.ChartRequest, mirror.ChartResponse]     = "chart"
	Heat     Query[mirror.HeatRequest, mirror.HeatResponse]       = "heat"
	Places   Query[lines.PlacesRequest, lines.PlacesResponse]     = "places"
	Progress Query[lines.ProgressRequest, lines.ProgressResponse] = "progress"
)
