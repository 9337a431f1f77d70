package transport

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// Engine is an engine as a Server uses it. Only [View] makes one, and nothing can take its place. To watch, change or refuse what a
// Server asks of it, set Config.Intercept.
type Engine struct{ backend *backend.Backend }

// View creates an [Engine] from an [engine.Engine].
func View(e *engine.Engine) Engine {
	if e == nil {
		return Engine{}
	}
	return Engine{backend.Of(e)}
}
