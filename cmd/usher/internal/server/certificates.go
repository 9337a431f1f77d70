package server

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/https"
)

func (s *Site) tls() *tls.Config {
	if s.HTTPS == nil {
		return nil
	}
	return s.HTTPS.TLS()
}

// URL returns the address of the API and the page. With HTTPS, its host is a name that the certificate covers, if there is one.
func (s *Site) URL() string { return s.urlOf(s.Listener) }

func (s *Site) urlOf(ln net.Listener) string {
	plain := URLOf(ln)
	if s.HTTPS == nil {
		return plain
	}
	u, err := url.Parse(plain)
	if err != nil {
		return plain // cannot happen
	}
	at := net.JoinHostPort(s.HTTPS.Host(u.Hostname()), u.Port())
	return "https://" + strings.TrimSuffix(at, ":443") + "/"
}

func certificateTimes(c https.Certificates) []prometheus.Collector {
	gauge := func(name, help string, at func(*x509.Certificate) time.Time) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help + " 0 while one is missing."}, func() float64 {
			if inUse := c.InUse(); inUse != nil {
				return float64(at(inUse).Unix())
			}
			return 0
		})
	}
	return []prometheus.Collector{
		gauge("usher_https_certificate_end_seconds", "Unix time when the HTTPS certificate expires, or the earliest of several.",
			func(c *x509.Certificate) time.Time { return c.NotAfter }),
		gauge("usher_https_certificate_start_seconds", "Unix time from which the HTTPS certificate that expires first is valid.",
			func(c *x509.Certificate) time.Time { return c.NotBefore }),
	}
}
