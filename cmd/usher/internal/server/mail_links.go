package server

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/https"
)

type Exposure struct {
	Listen       string
	Public       bool               // other machines can reach a listener of the API
	Certificates https.Certificates // nil for plain HTTP
	HTTPSByProxy bool
	Proxies      int
}

// CheckLinks refuses to mail real people links that they cannot open. An address in --public-url is the operator's choice, and is
// accepted even on loopback. m may be nil.
func (m *Mail) CheckLinks(x Exposure) error {
	if m == nil || m.chosen {
		return nil
	}
	server, err := url.Parse(strings.ToLower(strings.TrimSpace(m.config.URL)))
	if err != nil || server.Scheme == "file" { // Mailing has accepted the URL, so only a directory's name can fail to parse
		return nil
	}
	links := cmp.Or(m.config.PublicURL, x.ownURL())
	bypassProxy := m.config.PublicURL == "" && x.HTTPSByProxy
	isTrial := !x.Public && !x.HTTPSByProxy && x.Proxies == 0 && isMailCatcher(server)
	if bypassProxy || isLocalURL(links) && !isTrial {
		return fmt.Errorf("links in mail would lead to %s, which buyers cannot open: give --public-url with the address of their page", links)
	}
	return nil
}

// ownURL predicts Site.URL, before the listener is open.
func (x Exposure) ownURL() string {
	host, port, _ := net.SplitHostPort(x.Listen) // an invalid address is reported elsewhere
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	if x.Certificates == nil {
		return "http://" + net.JoinHostPort(host, port)
	}
	return "https://" + net.JoinHostPort(x.Certificates.Host(host), port)
}

// isMailCatcher reports whether a mail server is probably one for tests, such as Mailpit. One on a standard port is taken for a relay,
// which delivers to real mailboxes even if it is on this machine.
func isMailCatcher(server *url.URL) bool {
	standardPort := slices.Contains([]string{"", "25", "465", "587"}, server.Port())
	return isLocalURL(server.String()) && !standardPort
}
