package webhooks

import (
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/payment/signed"
)

const (
	maxURL     = 2048
	maxSecrets = 2

	DefaultSetAsideAfter = 10 * time.Minute
)

type Hook struct {
	// URL is https, or http on this machine. It identifies the hook: another URL is another receiver, which gets everything from
	// the beginning.
	URL string
	// Secrets has one secret, or two while one is being replaced.
	Secrets []signed.Secret
	// Private allows an https URL that leads to this machine or into a private network.
	Private bool
	// RootCAs is nil for those of the system.
	RootCAs *x509.CertPool
	// SetAsideAfter is how long a rejected message blocks later ones. 0 means DefaultSetAsideAfter, and a negative value forever.
	SetAsideAfter time.Duration
	// News also sends event notifications.
	News bool
	// Imported also sends the import of a booking.
	Imported bool
	// Venues is empty for all venues.
	Venues []string
}

// ID returns what identifies the hook in the log.
func (h *Hook) ID() (id [16]byte) {
	sum := sha256.Sum256([]byte(h.URL))
	return [16]byte(sum[:])
}

// Host returns the part of the URL that may be shown. Paths and queries sometimes contain secrets.
func (h *Hook) Host() string {
	u, err := url.Parse(h.URL)
	if err != nil {
		return ""
	}
	return u.Host
}

// Check validates the hook. The error does not contain the URL's path.
func (h *Hook) Check() error {
	if err := h.checkURL(); err != nil {
		return err
	}
	for _, v := range h.Venues {
		if !chart.IsID(v) {
			return fmt.Errorf("%q is not a venue_id", v)
		}
	}
	return checkSecrets(h.Secrets)
}

func checkSecrets(all []signed.Secret) error {
	if len(all) < 1 || len(all) > maxSecrets {
		return fmt.Errorf("there are %d secrets; one or two are needed", len(all))
	}
	for i, s := range all {
		if s.IsZero() {
			return fmt.Errorf("secret %d is empty", i+1)
		}
	}
	return nil
}

func (h *Hook) checkURL() error {
	if len(h.URL) > maxURL {
		return fmt.Errorf("the URL has %d bytes; at most %d are allowed", len(h.URL), maxURL)
	}
	u, err := url.Parse(h.URL)
	switch {
	case err != nil:
		return errors.New("the URL is malformed") // err quotes the URL
	case u.Scheme != "https" && u.Scheme != "http":
		return errors.New("the URL must begin with https://")
	case u.Hostname() == "" || u.Opaque != "":
		return errors.New("the URL has no host")
	case u.User != nil:
		return errors.New("the URL must not have a user or a password: receivers check the signature of a message instead")
	case u.Fragment != "":
		return errors.New("the URL has a fragment")
	case u.Scheme == "http" && !isLocalHost(u.Hostname()):
		return fmt.Errorf("http to %s is not allowed: use https, except for receivers on this machine", u.Host)
	}
	return nil
}

func isLocalHost(name string) bool {
	if name == "localhost" {
		return true
	}
	a, err := netip.ParseAddr(name)
	return err == nil && a.Unmap().IsLoopback()
}
