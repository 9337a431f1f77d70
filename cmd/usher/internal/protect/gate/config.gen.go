// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"
)

// Config configures a [Gate]. Server and EventID are required.
type Config struct {
	Server  string // a node or a gateway, such as https://tickets.example.com
	Key     string // the secret of an API key with the role box-office or shop; not needed for a server without keys
	EventID string // an event with a standalone waiting room, whose return_urls have the site's origin followed by Prefix

	// QueueURL is where browsers reach Usher's page; Server if empty. It is a path if the site serves that page itself, and the event's
	// return_urls then need only Prefix.
	QueueURL string
	// Secret signs the permits. It has at least 16 bytes, and is the same for all gates of a site. The default is Key, or else a random
	// secret. After a change, visitors get a new permit with their next page, and keep their turn.
	Secret string

	// Each of these paths also stands for the paths below it. There are no wildcards. A site that routes by query can name parameters,
	// as in /index.php?route=checkout, or /?wc-api for any value.
	Guard    []string // need a permit, in any letter case; all paths if empty
	Except   []string // need none, unless a narrower entry of Guard matches too
	Done     []string // end the visitor's turn, unless the site responds with an error
	LongPoll []string // are slow on purpose, and so are not measured

	// Domains are the domains on whose host names a visitor has one place. The gate must serve the first one by that very name, if there
	// are several. Any other host shares the place with the names below it, and www.shop.example with shop.example.
	Domains []string

	// Idle is how long a visitor keeps their place without a request for a guarded path: 1 s to 12 h; 5 min if 0.
	Idle time.Duration
	// Slow is the time to the first byte from which a response counts as slow; 2 s if 0.
	Slow time.Duration
	// FailOpen lets new visitors in while Usher is unavailable. Without it, they get a 503. Visitors who are inside stay in either case.
	FailOpen bool
	// PassPreflights makes forward auth approve every CORS preflight, for a site that never responds to OPTIONS with a page. Without it,
	// a full room approves only those from the address and browser of a visitor who is inside.
	PassPreflights bool
	// TrustedProxies are the networks whose X-Forwarded-For header tells the visitor's address.
	TrustedProxies []netip.Prefix

	Timeout   time.Duration     // of a call to Usher; 3 s if 0
	Transport http.RoundTripper // for calls to Usher; a copy of http.DefaultTransport if nil
	Logger    *slog.Logger      // slog.Default() if nil
}

func (c Config) withDefaults() Config {
	c.Server = strings.TrimRight(strings.TrimSpace(c.Server), "/")
	c.Key = strings.TrimSpace(c.Key)
	c.QueueURL = strings.TrimRight(cmp.Or(c.QueueURL, c.Server), "/") + "/"
	c.Secret = cmp.Or(c.Secret, c.Key, rand.Text())
	c.Idle = cmp.Or(c.Idle, 5*time.Minute)
	c.Slow = cmp.Or(c.Slow, 2*time.Second)
	c.Timeout = cmp.Or(c.Timeout, 3*time.Second)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	if len(c.Guard) == 0 {
		c.Guard = []string{"/"}
	}
	c.Domains = slices.Clone(c.Domains)
	for i, domain := range c.Domains {
		c.Domains[i] = strings.ToLower(strings.TrimPrefix(strings.TrimSpace(domain), "."))
	}
	return c
}

func (c Config) validate() error {
	switch {
	case !isBaseURL(c.Server):
		return errors.New("gate: Config.Server must be a URL such as https://tickets.example.com")
	case !isBaseURL(c.QueueURL) && isAmbiguous(c.QueueURL): // isAmbiguous is true of anything but a plain, absolute path
		return errors.New("gate: Config.QueueURL must be a URL or a path, without a query")
	case c.EventID == "":
		return errors.New("gate: Config.EventID is missing")
	case strings.ContainsFunc(c.Key, func(r rune) bool { return r <= ' ' || r > '~' }):
		return errors.New("gate: Config.Key must be an API key's secret without spaces, such as usk_…")
	case len(c.Secret) < 16:
		return errors.New("gate: Config.Secret must have at least 16 bytes")
	case c.Idle < time.Second || c.Idle > 12*time.Hour:
		return fmt.Errorf("gate: Config.Idle %v: want 1s to 12h", c.Idle)
	case c.Slow < 0:
		return fmt.Errorf("gate: Config.Slow %v is negative", c.Slow)
	case c.Timeout < 0:
		return fmt.Errorf("gate: Config.Timeout %v is negative", c.Timeout)
	case slices.Contains(c.Except, "/"):
		return errors.New(`gate: Config.Except "/" stands for all paths: to leave the start page open, name the paths to guard`)
	case slices.Contains(c.Done, "/"):
		return errors.New(`gate: Config.Done "/" stands for all paths, so each page would end a turn`)
	}
	for _, domain := range c.Domains {
		if !isDomain(domain) {
			return fmt.Errorf("gate: Config.Domains %q: want a name such as shop.example, without a scheme, a port or a wildcard", domain)
		}
	}
	return cmp.Or(checkPaths("Guard", c.Guard), checkPaths("Except", c.Except), checkPaths("Done", c.Done), checkPaths("LongPoll", c.LongPoll))
}

func isBaseURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return false
	}
	isWeb := u.Scheme == "http" || u.Scheme == "https"
	hasExtras := u.User != nil || strings.ContainsAny(text, "?#")
	return isWeb && !hasExtras
}

func checkPaths(field string, list []string) error {
	for _, text := range list {
		path, query, hasQuery := strings.Cut(text, "?")
		if isAmbiguous(path) || strings.Contains(text, "*") {
			return fmt.Errorf("gate: Config.%s %q: want a path such as /shop, without wildcards or escapes", field, text)
		}
		if hasQuery && !isRouteQuery(query) {
			return fmt.Errorf("gate: Config.%s %q: want a query such as ?route=checkout, with each name once", field, text)
		}
	}
	return nil
}

func isRouteQuery(query string) bool {
	wanted := parametersOf(query, "&")
	names := map[string]bool{}
	for _, p := range wanted {
		names[squeeze(p.name)] = true
	}
	_, err := url.ParseQuery(query)
	return err == nil && len(wanted) > 0 && len(names) == len(wanted) && !names[""] && !strings.Contains(query, "#")
}
