package transport

import (
	"net/http"

	"github.com/usherhq/usher/internal/fastpath"
	"github.com/usherhq/usher/transport/internal/listener"
)

func init() {
	fastpath.Wrap = func(server *http.Server, paths []string) fastpath.Server {
		return listener.NewFront(server, new(listener.Tracker), listener.Handling(server.Handler, paths))
	}
}
