package transport

import (
	"log/slog"
	"net/http"
	"net/netip"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/transport/internal/proxy"
)

// unlistedProxy detects a proxy that is missing from Config.TrustedProxies, whose clients all share one rate limit. The sign is
// that X-Forwarded-For names a further address before the supposed client. Clients can forge that, so the detector only reports.
type unlistedProxy struct {
	log   *slog.Logger
	found prometheus.Gauge
	warn  sync.Once

	mu      sync.Mutex
	reads   int // forwarded reads in the current sample
	relayed int // those that have shown the sign
}

// A proxy is reported if proxyQuorum of proxySample reads show the sign. A few reads always do, such as those from offices.
const (
	proxySample = 50
	proxyQuorum = 45
)

func newUnlistedProxy(log *slog.Logger) *unlistedProxy {
	return &unlistedProxy{log: log, found: prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "usher_unlisted_proxy",
		Help: "1 while nearly all forwarded reads seem to pass a proxy that is not listed as trusted.",
	})}
}

// observe samples only forwarded reads, so that claims do not pay for the detector.
func (u *unlistedProxy) observe(r *http.Request, trusted []netip.Prefix) {
	if r.Method != http.MethodGet || r.Header["X-Forwarded-For"] == nil {
		return
	}
	addr, _ := proxy.ClientAddr(r, trusted)
	u.mu.Lock()
	defer u.mu.Unlock()

	if addr != proxy.AllegedAddr(r) {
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
