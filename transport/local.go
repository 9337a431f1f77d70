package transport

import (
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/proxy"
)

// IsLocal reports whether a process on this machine has sent a request directly: not through a proxy, and not from a web page whose
// host name was pointed at this machine. Only such callers have full access before the first key, and may pay with the default sandbox.
// Use it to guard routes of your own in the same way.
func IsLocal(r *http.Request) bool { return proxy.IsLocal(r) }

func localityOf(r *http.Request) engine.Locality { return localIf(proxy.IsLocal(r)) }

func localIf(local bool) engine.Locality {
	if local {
		return engine.LocalCaller
	}
	return engine.RemoteCaller
}
