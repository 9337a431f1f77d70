package server

import (
	"cmp"
	"log/slog"
	"net"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/transport"
)

// This file derives a server's limits on connections from the operating system's limit on open files.

const (
	// filesWanted is how many files, including sockets, a node may need at once: 50,000
	// websockets, which is the most that it accepts, and 10,000 for everything else.
	filesWanted = 60_000
	// filesKept is how many files are reserved for the node itself, at most half of the limit. Without
	// them the log could not open its next file, and the node would have to stop.
	filesKept = 2000
	// maxCallers bounds the connections at any limit, because each takes memory.
	maxCallers = 100_000
	// addressSockets is the default of the rate limit address-sockets.
	addressSockets = 5000
)

// boundConnections fits the limits to the number of files that the process may open, and warns if that number is low.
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

// limitsWithin derives three limits from the operating system's limit on open files.
func limitsWithin(files int, l transport.Limits) transport.Limits {
	// OpenFiles bounds all sockets, and leaves a reserve for the node's own files.
	l.OpenFiles = files - min(files/2, filesKept)

	// Connections bounds the websockets. The server makes room by closing idle HTTP connections but never websockets, so websockets
	// get at most 7/8 of the sockets.
	wanted := cmp.Or(l.Connections, transport.DefaultLimits().Connections)
	l.Connections = min(wanted, l.OpenFiles-l.OpenFiles/8)

	// AddressSockets bounds the websockets of one IP address. Unless it is set, one address gets at most half of all websockets.
	if l.Callers.AddressSockets == 0 && l.Connections/2 < addressSockets {
		l.Callers.AddressSockets = l.Connections / 2
	}
	return l
}

// retrying wraps a listener so that a failed Accept is logged and retried. It is for plain http.Servers; package transport does
// that itself.
func retrying(ln net.Listener, log *slog.Logger) net.Listener {
	return guard.Retrying(ln, func(err error) {
		log.Error("usher: a connection could not be accepted; retrying", "listener", ln.Addr().String(), "err", err)
	})
}
