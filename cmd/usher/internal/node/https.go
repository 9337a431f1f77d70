package node

import (
	"crypto/tls"
	"net"
	"net/url"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/https"
)

func (n *Node) tls() *tls.Config {
	if n.HTTPS == nil {
		return nil
	}
	return n.HTTPS.TLS()
}

// URL returns the address of the API and the page. With HTTPS it has a name that the certificate covers, if there is one.
func (n *Node) URL() string { return n.urlOf(n.Listener) }

func (n *Node) urlOf(ln net.Listener) string {
	plain := URLOf(ln)
	if n.HTTPS == nil {
		return plain
	}
	u, err := url.Parse(plain)
	if err != nil {
		return plain // cannot happen
	}
	at := net.JoinHostPort(n.HTTPS.Host(u.Hostname()), u.Port())
	return "https://" + strings.TrimSuffix(at, ":443") + "/"
}

// certificateEnd returns a metric that tells when the HTTPS certificates expire.
func certificateEnd(c https.Certificates) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "usher_https_certificate_end_seconds",
		Help: "Unix time when the HTTPS certificate expires, or the earliest of several. 0 while one is missing.",
	}, func() float64 {
		if inUse := c.InUse(); inUse != nil {
			return float64(inUse.NotAfter.Unix())
		}
		return 0
	})
}
