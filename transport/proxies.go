package transport

import (
	"log/slog"
	"net/http"
	"net/netip"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/transport/internal/proxy"
)

// An unlisted proxy is reported if proxyQuorum of proxySample forwarded reads have passed one. A few always do, as from offices.
const proxySample, proxyQuorum = 50, 45

// unlistedProxy detects a proxy in front of the trusted ones that is missing from Config.TrustedProxies. Clients can forge the
// signs of one, so it only reports, and changes no address or limit.
type unlistedProxy struct {
	log   *slog.Logger
	found prometheus.Gauge
	warn  sync.Once

	mu             sync.Mutex
	reads, relayed int // of the current sample
}

func newUnlistedProxy(log *slog.Logger) *unlistedProxy {
	return &unlistedProxy{log: log, found: prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "usher_unlisted_proxy",
		Help: "1 while nearly all forwarded reads seem to pass a proxy that is not listed as trusted.",
	})}
}

// observe samples only reads, so that claims do not pay for it.
func (u *unlistedProxy) observe(r *http.Request, trusted []netip.Prefix) {
	if r.Method != http.MethodGet || r.Header["X-Forwarded-For"] == nil {
		return
	}
	addr, known := proxy.ClientAddr(r, trusted)
	if !known {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if addr != proxy.AllegedAddr(r) { // X-Forwarded-For names a further address before the supposed client
		u.relayed++
		if u.relayed == proxyQuorum {
			u.found.Set(1)
			u.warn.Do(func() {
				u.log.Warn("nearly all requests seem to pass another proxy, whose clients count as one address: if it is yours, add it to the trusted proxies", "proxy", addr)
			})
		}
	}
	u.reads++
	if u.reads == proxySample {
		if u.relayed < proxyQuorum {
			u.found.Set(0)
		}
		u.reads = 0
		u.relayed = 0
	}
}
