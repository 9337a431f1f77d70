package mirror

import "github.com/usherhq/usher/transport/internal/gateway/link"

const (
	SeatsQuery     link.Query[SeatsRequest, SeatsResponse]         = "seats"
	ChartQuery     link.Query[ChartRequest, ChartResponse]         = "chart"
	HeatQuery      link.Query[HeatRequest, HeatResponse]           = "heat"
	PositionsQuery link.Query[PositionsRequest, PositionsResponse] = "places"
	ProgressQuery  link.Query[ProgressRequest, ProgressResponse]   = "progress"
)
