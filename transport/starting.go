package transport

import (
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/observe"
	operators "github.com/usherhq/usher/transport/internal/ops" // Starting has a result that is named ops
	"github.com/usherhq/usher/transport/internal/problem"
)

// Starting returns handlers that stand in for a Server while there is no engine yet, because a new node waits for the
// others of its cluster. /livez returns 200, and the documentation can be read. Everything else returns 503 with the
// code "starting" and the text that why returns. why is called for each request, from many goroutines.
func Starting(why func() string) (api, ops http.Handler) {
	starting := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p := *problem.Of(engine.ErrStarting)
		p.Detail = why()
		w.Header().Set(link.ClusterHeader, link.Unnamed)
		const applied = false // tells the client that a write has not taken effect
		p.Write(w, dispatch.Outcome(r.Method, applied, p.Status, engine.ErrStarting))
	})
	return withRequestID(besideDocumentation(starting)), withRequestID(withDocumentation(operators.Starting(why, starting)))
}

func withRequestID(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(observe.IDHeader, observe.ID(r.Header))
		h.ServeHTTP(w, r)
	})
}
