package engine

import (
	"crypto/x509"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/shard"
)

// This file defines and validates the webhooks in Config.Hooks. Package webhooks delivers their messages, and its Hook type has
// the same fields.

// Hook is a webhook: the URL at which a shop receives changes. See Config.Hooks. Messages are signed as the
// Standard Webhooks specification requires; package signed verifies them.
//
// Redirects are not followed, and proxies from the environment are not used.
type Hook struct {
	// URL receives the POST requests: https, or http on this machine, without user and fragment, at most 2,048
	// bytes. It identifies the hook: another URL is another receiver, which gets everything from the beginning.
	URL string
	// Secrets sign the messages. There is one, or two while one is being rotated.
	Secrets []signed.Secret
	// Private allows an https URL that leads to this machine or into a private network. Without it, the address
	// is checked at every connection, after the name was resolved.
	Private bool
	// RootCAs verify the receiver's certificate; nil means those of the system.
	RootCAs *x509.CertPool
	// SetAsideAfter is how long a rejected message blocks later ones before it is dead-lettered; see
	// Admin.FailedMessages. 0 means 10 min, and a negative value means forever.
	SetAsideAfter time.Duration
	// News also sends event notifications: event.changed, event.cancelled, event.ended, event.deleted, waitlist.offered and
	// queue.admitted. Their data is that of FeedItem.News.
	News bool
	// Imported sends booking.imported, too. Later changes of an imported booking are sent regardless.
	Imported bool
	// Venues limits the hook to the bookings and events of these venues; empty: all venues. A booking over several events is
	// sent only if all of them are at these venues.
	Venues []string
}

// Check validates the hook. The error does not contain the URL's path, which may be secret.
func (h *Hook) Check() error { return (*webhooks.Hook)(h).Check() }

// Host returns the part of the URL that may be shown: host and port.
func (h *Hook) Host() string { return (*webhooks.Hook)(h).Host() }

// ID returns what identifies the hook in the log: a hash of its URL.
func (h *Hook) ID() (id [16]byte) { return (*webhooks.Hook)(h).ID() }

// maxHooks is the greatest number of Config.Hooks: each group's log has room for as many.
const maxHooks = shard.MaxSubscribers

func checkHooks(all []Hook) error {
	if len(all) > maxHooks {
		return input.Invalid("Hooks", "%d webhooks, at most %d are allowed", len(all), maxHooks)
	}
	seen := make(map[[16]byte]int)
	for i := range all {
		field := fmt.Sprintf("Hooks[%d]", i)
		if err := all[i].Check(); err != nil {
			return input.Invalid(field, "%v", err)
		}
		if j, twice := seen[all[i].ID()]; twice {
			return input.Invalid(field, "has the URL of Hooks[%d]", j)
		}
		seen[all[i].ID()] = i
	}
	return nil
}
