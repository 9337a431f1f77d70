package upstream

import (
	"context"
	"net/url"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/mirror"
)

// maxChunkPath, in bytes, is more than the path of any chunk has.
const maxChunkPath = 512

// drawChunk serves an immutable chunk of a draw from the cache while its event is public. That way the gateway revalidates one
// event, and not thousands of chunks.
func (f *Forwarder) drawChunk(r *dispatch.Request) (dispatch.Response, error) {
	if r.URL.RawQuery != "" || len(r.URL.Path) > maxChunkPath {
		return f.call(r)
	}

	event := "/v1/events/" + url.PathEscape(r.Path("event_id"))
	entry, err := f.Mirrors.cache.get(r.Context(), cacheKey{target: event})
	if err != nil {
		return responseOf(entry.Response), err
	}
	if !entry.shareable {
		return f.call(r)
	}

	path := event + "/room/draw/" + url.PathEscape(r.Path("draw_id")) + "/" + url.PathEscape(r.Path("chunk"))
	chunk, err := f.Mirrors.cache.get(r.Context(), cacheKey{target: path, immutable: true})
	if err == nil && !chunk.shareable {
		return f.call(r)
	}
	return responseOf(chunk.Response), err
}

// drawSource lets the mirror of the waiting rooms use the chunks that clients read.
type drawSource struct {
	mirrorSource
	cache *cache
}

var _ mirror.DrawSource = drawSource{}

func (s drawSource) DrawChunk(ctx context.Context, path string) []byte {
	c, _ := s.cache.get(ctx, cacheKey{target: path, immutable: true}) // a failure has no body
	return c.Body
}
