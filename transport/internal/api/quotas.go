package api

import (
	"encoding/json"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) quotaRoutes() []Route {
	quotas := a.Engine.Admin().Quotas()
	return []Route{
		dispatch.Define("GET", "/v1/venues/{venue_id}/usage", access.Read, scope.Venue, dispatch.ReadID("venue_id"), quotas.Usage, dispatch.OK).Costly(),
		dispatch.Define("PATCH", "/v1/venues/{venue_id}/quota", access.Govern, scope.Venue, readQuotaChange, quotas.Set, dispatch.OK).Replaces(),
	}
}

// readQuotaChange reads a JSON merge patch of a venue's limits, in which null stands for the default.
func readQuotaChange(c *Request) quota.Change {
	body := c.Body()
	r := quota.Change{VenueID: c.Path("venue_id"), Limits: make(map[quota.Name]int64)}
	for _, name := range quota.Names() {
		value, given := body.Value(string(name))
		number, _ := value.(json.Number)
		limit, err := number.Int64() // fails for any value but a whole number
		switch {
		case !given:
		case value == nil:
			r.Limits[name] = quota.Default
		case err != nil || limit < 0 || limit > request.MaxExact:
			body.Refuse(string(name), "must be a whole number from 0, or null for the default")
		default:
			r.Limits[name] = limit
		}
	}
	c.IdempotencyKey() // checked, but not used: setting the same limits again changes nothing
	return r
}
