package mailer

import (
	"cmp"
	"crypto/x509"
	"net"
	netmail "net/mail"
	"net/url"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/net/idna"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/mailer/internal/letter"
)

// Config says where mail goes, and where its links lead. URL, From and PublicURL are required.
type Config struct {
	// URL has one of these forms. The user and the password are optional, and percent-encoded.
	//
	//	smtps://USER:PASSWORD@HOST:PORT  implicit TLS; by default on port 465
	//	smtp://USER:PASSWORD@HOST:PORT   STARTTLS; by default on port 587
	//	file://DIR                       writes .eml files, and sends nothing
	//
	// With smtp://, a server on loopback needs no TLS, and its certificate is verified only if RootCAs is set.
	URL string
	// Password is called at each login, so the password can change. If it is set, URL must have no password.
	Password func() string
	// RootCAs verify the server's certificate. If it is nil, the system's roots are used.
	RootCAs *x509.CertPool
	// Connections is how many may be open at once; 0 means 4.
	Connections int

	// From is the sender, as "tickets@example.com" or "Tickets <tickets@example.com>". In a message from a venue, the venue's name
	// replaces the display name ("Tickets").
	From string
	// PublicURL is where buyers reach the page, with the base path if the server is mounted below one.
	PublicURL string
	// ConsoleURL is where staff reach the server, without /console. If it is empty, PublicURL is used.
	ConsoleURL string
}

// ConfigError says which field of a Config is invalid. It never contains the field's value, which may have a password.
type ConfigError struct {
	Field, Reason string
}

func (e *ConfigError) Error() string { return "mailer: Config." + e.Field + ": " + e.Reason }

const defaultConnections = 4

func (c *Config) sender() (netmail.Address, error) {
	if a, err := netmail.ParseAddress(strings.TrimSpace(c.From)); err == nil {
		if address, ok := mail.ParseAddress(a.Address); ok && isASCII(address) {
			return netmail.Address{Name: a.Name, Address: address}, nil
		}
	}
	return netmail.Address{}, &ConfigError{"From", "want one address, such as tickets@example.com, with only ASCII before the @"}
}

func (c *Config) site() (s letter.Site, err error) {
	s.Public, err = baseURL("PublicURL", c.PublicURL)
	if err == nil {
		s.Console, err = baseURL("ConsoleURL", cmp.Or(c.ConsoleURL, c.PublicURL))
	}
	return s, err
}

// baseURL validates an address, and drops its trailing slash.
func baseURL(field, given string) (string, error) {
	u, err := url.Parse(strings.TrimSpace(given))
	if err != nil || !isWebAddress(u) || hasQueryOrFragment(given) {
		return "", &ConfigError{field, "want an address such as https://tickets.example.com, without a user, a query or a fragment"}
	}
	return u.Scheme + "://" + u.Host + strings.TrimRight(u.EscapedPath(), "/"), nil
}

func isWebAddress(u *url.URL) bool {
	isWeb := u.Scheme == "http" || u.Scheme == "https"
	return isWeb && u.Hostname() != "" && u.User == nil
}

func hasQueryOrFragment(address string) bool { return strings.ContainsAny(address, "?#") }

func hasHostWithoutPath(u *url.URL) bool { return u.Hostname() != "" && len(u.Path) <= 1 }

func (c *Config) destination(from string) (destination, error) {
	scheme, rest, _ := strings.Cut(strings.TrimSpace(c.URL), "://")
	scheme = strings.ToLower(scheme)
	switch {
	case c.Connections < 0:
		return nil, &ConfigError{"Connections", "must not be negative"}
	case scheme == "file" && rest != "":
		return directory(pathOf(rest, runtime.GOOS)), nil
	case scheme != "smtp" && scheme != "smtps":
		return nil, &ConfigError{"URL", "want smtps://USER@HOST, smtp://USER@HOST or file://DIR"}
	}
	s, err := c.server(from)
	if err != nil {
		return nil, err
	}
	return newPool(s, cmp.Or(c.Connections, defaultConnections)), nil
}

func (c *Config) server(from string) (*server, error) {
	u, err := url.Parse(strings.TrimSpace(c.URL))
	if err != nil || !hasHostWithoutPath(u) || hasQueryOrFragment(c.URL) {
		return nil, &ConfigError{"URL", "want USER:PASSWORD@HOST:PORT after the scheme, and no path or query. Percent-encode special characters in the user and the password, such as %2F for /"}
	}
	s := &server{port: cmp.Or(u.Port(), "587"), user: u.User.Username(), password: c.Password, roots: c.RootCAs, from: from}
	if u.Scheme == "smtps" {
		s.port = cmp.Or(u.Port(), "465")
		s.implicitTLS = true
	}
	s.host, err = idna.ToASCII(strings.ToLower(u.Hostname()))
	s.loopback = s.host == "localhost" || net.ParseIP(s.host).IsLoopback()

	password, _ := u.User.Password()
	hasPassword := password != "" || c.Password != nil
	switch port, _ := strconv.Atoi(s.port); {
	case err != nil || port < 1 || port > 65535:
		return nil, &ConfigError{"URL", "the host or the port is invalid"}
	case port == 465 && !s.implicitTLS: // both sides would wait for the other
		return nil, &ConfigError{"URL", "port 465 needs smtps://"}
	case password != "" && c.Password != nil:
		return nil, &ConfigError{"Password", "the URL has a password too: give only one"}
	case s.user == "" && hasPassword:
		return nil, &ConfigError{"URL", "a password needs a user, as in smtps://USER@HOST"}
	case s.user != "" && !hasPassword:
		return nil, &ConfigError{"Password", "is required, because the URL has a user without a password"}
	case c.Password == nil:
		s.password = func() string { return password }
	}
	return s, nil
}
