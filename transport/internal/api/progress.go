package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
)

type progressReader = func(ctx context.Context, eventID string) (*progress.Document, error)

func (a *API) progressRoutes() []Route {
	read := backend.Method(a.Engine, "Progress", a.Engine.Core.Progress)
	if read == nil {
		return nil
	}
	want := func(c *Request) *answer.Wanted { return a.wantProgress(read, c.Path("event_id")) }
	return []Route{a.cached("/v1/events/{event_id}/room/progress", want)}
}

// wantProgress asks for the progress document of a waiting room. The engine gives all callers the same one for a second.
func (a *API) wantProgress(read progressReader, eventID string) *answer.Wanted {
	latest := func(ctx context.Context) (*progress.Document, answer.State, error) {
		d, err := read(ctx, eventID)
		if err != nil {
			return nil, answer.State{}, err
		}
		// Either can advance without the other, and neither goes back.
		at, err := a.withStale(ctx, eventID, answer.State{Name: d.Epoch, Version: d.Version + uint64(d.ServerTime.UnixMilli())})
		return d, at, err
	}
	return &answer.Wanted{
		Name:    "progress " + eventID,
		Type:    answer.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: "public, max-age=1",
		Codings: asJSON,
		Now: func(ctx context.Context) (answer.State, error) {
			_, at, err := latest(ctx)
			return at, err
		},
		Read: func(ctx context.Context) ([]byte, answer.State, error) {
			d, at, err := latest(ctx)
			if err != nil {
				return nil, at, err
			}
			body, err := answer.Marshal(d)
			return body, at, err
		},
		Head: func(h http.Header, at answer.State) {
			stale := ""
			if at.Stale > 0 { // a 304 would leave the mark on a cache's copy, or off it
				stale = ".stale"
			}
			h.Set("ETag", fmt.Sprintf(`"%.8s.%x%s"`, at.Name, at.Version, stale))
		},
	}
}
