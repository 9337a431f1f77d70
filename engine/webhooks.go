package engine

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/shard"
)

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

// maxHooks is what each group's log has room for.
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

// FailedMessage is a webhook message that was rejected and dead-lettered. It stays listed until it is resent or dropped, or its
// booking changes, which has its own message.
type FailedMessage struct {
	Hook      int       `json:"hook"` // index in Config.Hooks
	Host      string    `json:"host"`
	MessageID string    `json:"message_id"` // FeedItem.ID
	Type      string    `json:"type"`       // FeedItem.Type
	EventID   string    `json:"event_id"`
	BookingID string    `json:"booking_id,omitempty"` // empty for an event notification
	Status    int       `json:"status,omitempty"`     // HTTP status of the last response; 0: no response
	Since     time.Time `json:"set_aside_at"`
	Retrying  bool      `json:"retrying,omitempty"` // it is being sent again now
}

// FailedMessageQuery selects a page of failed messages.
type FailedMessageQuery struct {
	After string // FailedMessagePage.Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// FailedMessagePage is one page of failed messages, the oldest first.
type FailedMessagePage struct {
	Items []FailedMessage `json:"items"`
	Next  string          `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// FailedMessageChoice selects failed messages.
type FailedMessageChoice struct {
	MessageIDs []string // these messages, 1…1000
	All        bool     // all messages, in place of MessageIDs
	Hook       *int     // only messages of this hook, by its index in Config.Hooks; nil: of every hook
}

// ReplaceHookSecrets replaces the secrets that sign messages to the hook with this URL: one secret, or two during a
// rotation. It affects only this process, so call it on every node, and pass the same secrets to the next Open. The
// error is an *InvalidError, and contains neither the URL nor a secret.
func (eng *Engine) ReplaceHookSecrets(url string, secrets ...signed.Secret) error {
	e := instanceOf(eng)
	if err := e.check(context.Background()); err != nil {
		return err
	}
	known, err := e.outbox.ReplaceSecrets((&Hook{URL: url}).ID(), secrets)
	switch {
	case err != nil:
		return input.Invalid("secrets", "%v", err)
	case !known:
		return input.Invalid("url", "is not one of Config.Hooks")
	}
	return nil
}

// FailedMessages lists the webhook messages that their receivers rejected. Errors: *InvalidError, read errors.
func (a *Admin) FailedMessages(ctx context.Context, q FailedMessageQuery) (FailedMessagePage, error) {
	e := instanceOf(a.eng)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit), webhooks.CheckFailedPosition(q.After)); err != nil {
		return FailedMessagePage{}, err
	}
	found, next, incomplete, err := e.outbox.Failed(ctx, e.outbox.Configured(), nil, q.After, q.Limit)
	if err != nil {
		return FailedMessagePage{}, err
	}
	page := FailedMessagePage{Items: []FailedMessage{}, Next: next, Incomplete: incomplete}
	for _, f := range found {
		page.Items = append(page.Items, FailedMessage{
			Hook: f.Hook, Host: e.cfg.Hooks[f.Hook].Host(), MessageID: f.ID(), Type: f.Type(), EventID: f.EventID, BookingID: f.BookingID,
			Status: int(f.Aside.Status), Since: unixMilli(f.Aside.Since), Retrying: f.Aside.Retry,
		})
	}
	return page, nil
}

// RetryMessages resends dead-lettered messages once each. While a receiver is unreachable, Usher keeps trying. Messages that are
// rejected again return to the list. The result counts those that will be sent, and not those that are unlisted or already being
// sent, so the call can be retried. Errors: *InvalidError, consensus errors.
func (a *Admin) RetryMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	return instanceOf(a.eng).changeFailedMessages(ctx, &which, shard.AsideRetry)
}

// DropMessages removes failed messages without sending them. It returns how many it removed. Errors: *InvalidError,
// consensus errors.
func (a *Admin) DropMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	return instanceOf(a.eng).changeFailedMessages(ctx, &which, shard.AsideDrop)
}

func (e *instance) changeFailedMessages(ctx context.Context, which *FailedMessageChoice, action shard.AsideStep) (int, error) {
	if err := e.check(ctx); err != nil {
		return 0, err
	}
	hooks := e.outbox.Configured()
	if n := which.Hook; n != nil {
		if *n < 0 || *n >= len(hooks) {
			return 0, input.Invalid("hook", "%d does not exist: this node has %d, numbered from 0", *n, len(hooks))
		}
		hooks = hooks[*n : *n+1]
	}
	chosen, err := e.outbox.Choose(which.MessageIDs, which.All)
	if err := cmp.Or(err, e.caughtUp()); err != nil {
		return 0, err
	}
	return e.outbox.ResendOrDrop(ctx, hooks, chosen, action)
}
