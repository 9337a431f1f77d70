package server

import (
	"cmp"
	"log/slog"
	"net"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/transport"
)

const (
	// filesWanted allows for 50,000 websockets, the most that a node accepts, and 10,000 other files.
	filesWanted = 60_000
	// filesKept are reserved for the node itself, which would have to stop if the log could not open its next file.
	filesKept = 2000
	// maxCallers bounds the connections at any limit, because each takes memory.
	maxCallers = 100_000
	// addressSockets is the default of the rate limit address-sockets.
	addressSockets = 5000
)

// boundConnections fits the limits to the process's limit on open files.
func boundConnections(log *slog.Logger, l transport.Limits) transport.Limits {
	limit, err := system.FileLimit()
	if err != nil {
		limit = filesWanted
	}
	l = limitsWithin(int(min(limit, maxCallers+filesKept)), l)
	if limit < filesWanted {
		log.Warn("usher: the limit on open files is low, so fewer callers can be connected at once: raise it ("+system.FileLimitSettings+")",
			"limit", limit, "wanted", filesWanted, "callers", l.OpenFiles)
	}
	return l
}

func limitsWithin(files int, l transport.Limits) transport.Limits {
	l.OpenFiles = files - min(files/2, filesKept)

	// The server makes room by closing idle HTTP connections but never websockets, so websockets get at most 7/8 of the sockets.
	wanted := cmp.Or(l.Connections, transport.DefaultLimits().Connections)
	l.Connections = min(wanted, l.OpenFiles-l.OpenFiles/8)

	// By default, one address gets at most half of all websockets.
	if l.Callers.AddressSockets == 0 && l.Connections/2 < addressSockets {
		l.Callers.AddressSockets = l.Connections / 2
	}
	return l
}

// retrying logs and retries a failed Accept. It is for plain http.Servers; package transport does that itself.
func retrying(ln net.Listener, log *slog.Logger) net.Listener {
	return guard.Retrying(ln, func(err error) {
		log.Error("usher: a connection could not be accepted; retrying", "listener", ln.Addr().String(), "err", err)
	})
}
