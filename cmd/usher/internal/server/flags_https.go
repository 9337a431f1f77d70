package server

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"path/filepath"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/https"
)

type HTTPSFlags struct {
	TLSCert       string   `name:"tls-cert" placeholder:"FILE" help:"Serve the API and the page over HTTPS with this certificate, followed by its chain (fullchain.pem). Changed files are reloaded without a restart."`
	TLSKey        string   `name:"tls-key" placeholder:"FILE" help:"The private key of --tls-cert."`
	ACMEDomain    []string `name:"acme-domain" placeholder:"DOMAIN" help:"Serve HTTPS with a certificate for this domain, which is obtained and renewed automatically. Port 443 of the domain must be routed to --listen. Repeatable. By using this flag you accept the terms of service of Let's Encrypt, or of --acme-directory."`
	ACMEDirectory string   `secret:"" name:"acme-directory" placeholder:"URL" help:"The directory URL of an ACME server other than Let's Encrypt."`
	ACMEEmail     string   `name:"acme-email" placeholder:"ADDRESS" help:"Your contact address for the certificate authority."`
	ACMECA        string   `name:"acme-ca" placeholder:"FILE" help:"The CA of --acme-directory's own certificate, if this machine does not trust it."`
	HTTPSByProxy  bool     `name:"https-by-proxy" help:"A proxy in front of this server terminates TLS, so it serves plain HTTP."`
	TrustedProxy  []string `name:"trusted-proxy" placeholder:"CIDR" help:"Address or network of proxies in front of this server, e.g. 10.0.0.0/8. The client address is taken from their X-Forwarded-For or, except in usher protect, Forwarded header. Repeatable. Default: these headers are ignored."`
}

// Certificates returns the source of the API's certificates, or nil for plain HTTP. Certificates from ACME are stored below dir.
func (f *HTTPSFlags) Certificates(dir string, log *slog.Logger) (https.Certificates, error) {
	switch {
	case f.TLSCert == "" && f.TLSKey != "":
		return nil, errors.New("--tls-key needs --tls-cert")
	case f.TLSCert != "" && f.TLSKey == "":
		return nil, errors.New("--tls-cert needs --tls-key. If one file has both, give it twice")
	case f.TLSCert != "" && len(f.ACMEDomain) > 0:
		return nil, errors.New("--tls-cert and --acme-domain: give one of them")
	case f.TLSCert != "":
		return https.OpenFiles(f.TLSCert, f.TLSKey, log)
	case len(f.ACMEDomain) > 0:
		return https.OpenACME(https.Authority{
			Domains: f.ACMEDomain, Directory: f.ACMEDirectory, Email: f.ACMEEmail, CA: f.ACMECA, Folder: filepath.Join(dir, "acme"),
		}, log)
	case f.ACMEDirectory+f.ACMEEmail+f.ACMECA != "":
		return nil, errors.New("--acme-directory, --acme-email and --acme-ca need --acme-domain")
	}
	return nil, nil
}

// CheckPublic demands HTTPS for a listener that other machines can reach.
func (f *HTTPSFlags) CheckPublic(flag, addr string) error {
	if f.TLSCert != "" || len(f.ACMEDomain) > 0 || f.HTTPSByProxy {
		return nil
	}
	return fmt.Errorf("%s %s can be reached from other machines, and without HTTPS keys and tickets can be read in transit: use --tls-cert and --tls-key, or --acme-domain, or --https-by-proxy if a proxy terminates TLS. With --trust-callers callers need no key, and whoever reaches the address can act for any holder", flag, addr)
}

func (f *HTTPSFlags) Proxies() ([]netip.Prefix, error) {
	return networks("--trusted-proxy", f.TrustedProxy, "that trusts every client, which could then spoof any address")
}

func networks(flag string, values []string, whyNotAll string) (all []netip.Prefix, err error) {
	for _, given := range values {
		text := strings.TrimSpace(given)
		if text == "" {
			continue
		}
		p, err := parseNetwork(text)
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s %q: want an address or a network such as 10.0.0.0/8", flag, given)
		case p.Bits() == 0:
			return nil, fmt.Errorf("%s %s: %s", flag, given, whyNotAll)
		}
		all = append(all, p.Masked())
	}
	return all, nil
}

func parseNetwork(text string) (netip.Prefix, error) {
	addr, err := netip.ParseAddr(text)
	if err != nil {
		return netip.ParsePrefix(text)
	}
	addr = addr.Unmap().WithZone("")
	return addr.Prefix(addr.BitLen())
}
