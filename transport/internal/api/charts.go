package api

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) chartRoutes() []Route {
	remove := dispatch.WithoutResult(a.Engine.DeleteChart)
	return []Route{
		dispatch.Define("GET", "/v1/charts", access.Read, scope.None, readChartFilter, a.Engine.Charts, dispatch.OK).Costly(),
		dispatch.Define("PUT", "/v1/charts/{chart_id}", access.Make, uploadInScope, readChartUpload, a.putChart, chartReply).Long().Replaces(),
		a.cached("/v1/charts/{chart_id}", a.wantChart),
		dispatch.Define("DELETE", "/v1/charts/{chart_id}", access.Make, scope.Chart, readChartDeletion, remove, dispatch.NoContent).Costly(),
		dispatch.Define("GET", "/v1/charts/{chart_id}/versions", access.Read, scope.Chart, readVersionFilter, a.Engine.ChartVersions, dispatch.OK).Costly(),
	}
}

func readChartFilter(c *Request) engine.ChartFilter {
	c.Consistency()
	f := engine.ChartFilter{Query: c.Query().TextOrEmpty("q")}
	f.After, f.Limit = c.Query().Page()
	return f
}

func readVersionFilter(c *Request) engine.ChartVersionFilter {
	c.Consistency()
	f := engine.ChartVersionFilter{ChartID: c.Path("chart_id")}
	f.After, f.Limit = c.Query().Page()
	return f
}

func readChartDeletion(c *Request) engine.ChartDeletion {
	return engine.ChartDeletion{ChartID: c.Path("chart_id"), OldVersions: c.Query().Flag("old_versions"), IdempotencyKey: c.IdempotencyKey()}
}

// wantChart uses the chart's sha256 as the ETag. Compressed and plain bytes may share it because ranges are not served.
func (a *API) wantChart(c *Request) *response.Wanted {
	q := c.Query()
	sum, format := q.Text("sha256"), q.Text("format")
	if format != "" && format != "usher" && format != "compact" {
		q.Refuse("format", "must be one of usher, compact")
	}
	id := c.Path("chart_id")
	suffix := ""
	want := &response.Wanted{
		Type:    response.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: "public, " + response.Revalidated, // the id may get another chart, so caches must revalidate
		Codings: jsonCodings,
		Long:    true,
		Now: func(ctx context.Context) (response.State, error) {
			found, private, err := a.Backend.Node.FindChart(ctx, id, sum)
			return response.State{Name: found, Private: private}, err
		},
		Read: func(ctx context.Context) ([]byte, response.State, error) {
			body, info, err := a.Engine.Chart(ctx, id, sum)
			if err == nil && format == "compact" {
				body = charts.Compact(body)
			}
			return body, response.State{Name: info.SHA256, Private: info.Private}, err
		},
	}
	if sum != "" {
		want.Caching = response.Immutable
	}
	if format == "compact" {
		suffix = ".compact"
	}
	want.Name = "chart " + id + " " + sum + suffix
	want.Head = func(h http.Header, at response.State) { h.Set("ETag", `"`+at.Name+suffix+`"`) }
	return want
}
