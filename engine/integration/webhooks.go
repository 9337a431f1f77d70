package integration

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/inventory"
)

var (
	// ErrUnknownWebhook means that the venue has no webhook with this id.
	ErrUnknownWebhook = directory.ErrUnknownWebhook
	// ErrWebhookExists means that the venue has another webhook with this URL.
	ErrWebhookExists = directory.ErrWebhookExists
	// ErrTooManyWebhooks means that the venue has 5 webhooks, or all venues together 5,000.
	ErrTooManyWebhooks = directory.ErrTooManyWebhooks
)

// MaxOverlap is the longest time for which a replaced secret can go on signing.
const MaxOverlap = 7 * 24 * time.Hour

// Settings say what a webhook receives, and where.
type Settings struct {
	// URL receives the POST requests: https, without user and fragment, at most 2,048 bytes. It must lead to a public address
	// of another machine, or into engine.Config.WebhookNetworks.
	URL      string `json:"url"`
	News     bool   `json:"news"`     // also send event notifications, as in engine.Hook
	Imported bool   `json:"imported"` // also send imported bookings, as in engine.Hook
	// OtherVenues are venues that a booking may include besides the webhook's own. A booking over several venues is sent only to
	// the webhooks of its first event's venue, and only to those that list all its other venues here.
	OtherVenues []string `json:"other_venues,omitempty"`
}

// Webhook receives the changes of one venue, as an engine.Hook does those of all.
type Webhook struct {
	WebhookID string `json:"webhook_id"`
	VenueID   string `json:"venue_id"`
	Settings
	CreatedAt time.Time `json:"created_at"`
	// Secret signs the messages; package signed verifies them. Only CreateWebhook and RotateSecret return it.
	Secret string `json:"secret,omitempty"`
	// OldSecretExpiresAt is when the previous secret stops signing; zero if it has.
	OldSecretExpiresAt time.Time `json:"old_secret_expires_at,omitzero"`
	// PendingSince is the time of the oldest change that still has to be delivered; zero if there is none. It follows the
	// deliveries by about a second. Only Webhook and Webhooks set it.
	PendingSince time.Time `json:"pending_since,omitzero"`
}

// Ref names a webhook.
type Ref struct{ VenueID, WebhookID string }

// NewWebhook is a request for a webhook.
type NewWebhook struct {
	VenueID string
	Settings
	IdempotencyKey string // a retry with it returns the same webhook, while that exists. Keys are separate for each venue
}

// CreateWebhook adds a webhook, which receives the current state of all bookings that the venue has, and then their changes.
// Errors: ErrWebhookExists, ErrTooManyWebhooks, ErrUnknownWebhook for a retry after its deletion, engine.ErrIdempotencyMismatch.
func (svc *Service) CreateWebhook(ctx context.Context, n NewWebhook) (created Webhook, err error) {
	s := serviceOf(svc)
	if err := s.ready(ctx); err != nil {
		return Webhook{}, err
	}
	key := txn.Key{Operation: "create webhook", Value: n.IdempotencyKey}
	err = txn.Once(ctx, s.outbox.Replicas, key, n, func(ctx context.Context) (err error) {
		created, err = s.create(ctx, n)
		return err
	})
	return created, err
}

func (s *service) create(ctx context.Context, n NewWebhook) (Webhook, error) {
	// The id is derived from the idempotency key, so a retry finds the webhook that the first request stored.
	request, invalid := requestID("create webhook", n.VenueID, n.IdempotencyKey)
	id := [10]byte(request[:])
	create := func(w *directory.Webhook) (changed bool, err error) {
		if w.Revision == 0 {
			if replicas.IsRepeat(ctx) {
				return false, fmt.Errorf("%w: this request has created one that was deleted since. For another, use a new idempotency key", ErrUnknownWebhook)
			}
			w.Secret = newSecret()
			w.Created = s.outbox.Wall().UnixMilli()
			return true, s.set(w, n.Settings)
		}

		// This is a retry, so it must ask for the same settings.
		if old := settingsOf(w); !old.equal(&n.Settings) {
			err = inventory.ErrIdempotencyMismatch
		}
		return false, err
	}
	return s.withSecret(s.put(ctx, n.VenueID, id, create, invalid))
}

// ChangeWebhook calls change with a webhook's settings, and stores them unless it returns an error. If the webhook is changed
// meanwhile, change is called again. The webhook keeps its position in the feed of changes and its dead letters, and its
// deliveries are retried at once.
//
// Errors: ErrUnknownWebhook, ErrWebhookExists.
func (svc *Service) ChangeWebhook(ctx context.Context, r Ref, change func(*Settings) error) (Webhook, error) {
	s := serviceOf(svc)
	w, err := s.update(ctx, r, func(w *directory.Webhook) (bool, error) {
		next := settingsOf(w)
		if err := change(&next); err != nil {
			return false, err
		}
		return true, s.set(w, next)
	})
	if err != nil {
		return Webhook{}, err
	}
	return s.shown(w), nil
}

// Rotation is a request for a new secret.
type Rotation struct {
	Ref
	Overlap        time.Duration // for which messages are signed with the replaced secret too; 0…MaxOverlap
	IdempotencyKey string        // a retry of the latest rotation returns its secret
}

// RotateSecret gives a webhook a new secret. Error: ErrUnknownWebhook.
func (svc *Service) RotateSecret(ctx context.Context, r Rotation) (Webhook, error) {
	s := serviceOf(svc)
	request, invalid := requestID("rotate secret", r.VenueID, r.IdempotencyKey)
	if r.Overlap < 0 || r.Overlap > MaxOverlap {
		invalid = input.Invalid("overlap_seconds", "is not between 0 and %d", MaxOverlap/time.Second)
	}
	rotate := func(w *directory.Webhook) (changed bool, err error) {
		if w.Rotation == request { // a retry of the latest rotation
			return false, nil
		}
		w.OldSecret = ""
		w.OldUntil = 0
		if r.Overlap > 0 {
			w.OldSecret = w.Secret
			w.OldUntil = s.outbox.Wall().Add(r.Overlap).UnixMilli()
		}
		w.Secret = newSecret()
		w.Rotation = request
		return true, nil
	}
	return s.withSecret(s.update(ctx, r.Ref, rotate, invalid))
}

// DeleteWebhook deletes a webhook with its dead letters. A message that is being sent may still arrive. Error: ErrUnknownWebhook.
func (svc *Service) DeleteWebhook(ctx context.Context, r Ref) error {
	s := serviceOf(svc)
	w, err := s.find(ctx, r)
	if err == nil {
		_, err = s.outbox.Replicas.Commit(ctx, directoryGroup, &directory.DeleteWebhook{ID: w.ID, Venue: w.Venue})
	}
	return err
}

// Webhook returns a webhook. Error: ErrUnknownWebhook.
func (svc *Service) Webhook(ctx context.Context, r Ref) (Webhook, error) {
	s := serviceOf(svc)
	w, err := s.find(ctx, r)
	if err != nil {
		return Webhook{}, err
	}
	return s.withProgress(ctx, w)
}

// CheckWebhook returns ErrUnknownWebhook unless the webhook exists. It costs less than Webhook.
//
//go:noinline
func (svc *Service) CheckWebhook(ctx context.Context, r Ref) error {
	_, err := serviceOf(svc).find(ctx, r)
	return err
}

// Webhooks returns a venue's webhooks, the oldest first.
func (svc *Service) Webhooks(ctx context.Context, venueID string) ([]Webhook, error) {
	s := serviceOf(svc)
	stored, err := s.read(ctx, venueID)
	if err != nil {
		return nil, err
	}
	all := []Webhook{}
	for _, w := range stored.Webhooks {
		if w.Venue == venueID {
			one, err := s.withProgress(ctx, w)
			if err != nil {
				return nil, err
			}
			all = append(all, one)
		}
	}
	return all, nil
}

// id decodes WebhookID. If that is malformed, it returns the zero id, which no webhook has.
func (r Ref) id() (id [10]byte) {
	digits, ok := strings.CutPrefix(r.WebhookID, publicid.WebhookPrefix)
	if b, err := publicid.Encoding.DecodeString(digits); ok && err == nil && len(b) == len(id) {
		copy(id[:], b)
	}
	return id
}

// find asks the leader before it reports ErrUnknownWebhook, because the webhook may just have been created through another node.
func (s *service) find(ctx context.Context, r Ref, invalid ...error) (*directory.Webhook, error) {
	for _, ctx := range []context.Context{ctx, withLeaderRead(ctx)} {
		stored, err := s.read(ctx, r.VenueID, invalid...)
		if w := stored.Webhook(r.VenueID, r.id()); w != nil || err != nil {
			return w, err
		}
	}
	return nil, ErrUnknownWebhook
}

// edit changes a copy of a webhook. It must be idempotent, because put may call it again on its own result.
type edit func(*directory.Webhook) (changed bool, err error)

func (s *service) update(ctx context.Context, r Ref, change edit, invalid ...error) (*directory.Webhook, error) {
	return s.put(ctx, r.VenueID, r.id(), func(w *directory.Webhook) (bool, error) {
		if w.Revision == 0 {
			return false, ErrUnknownWebhook
		}
		return change(w)
	}, invalid...)
}

// put edits a webhook with compare-and-swap, and retries after a conflict. If the webhook does not exist, change gets a new one
// with Revision 0.
//
// A write whose result was lost can conflict with itself when it is sent again, so after a conflict the outcome of any error is
// unknown.
func (s *service) put(ctx context.Context, venueID string, id [10]byte, change edit, invalid ...error) (*directory.Webhook, error) {
	for conflicts := 0; ; conflicts++ {
		stored, err := s.read(withLeaderRead(ctx), venueID, invalid...)
		if err != nil {
			return nil, replicas.AfterSteps(conflicts, err)
		}

		current := cmp.Or(stored.Webhook(venueID, id), &directory.Webhook{ID: id, Venue: venueID})
		c := &directory.PutWebhook{Webhook: *current}
		if changed, err := change(&c.Webhook); err != nil || !changed {
			return &c.Webhook, err
		}

		c.Replaces = c.Revision
		c.Revision++
		if _, err := s.outbox.Replicas.Commit(ctx, directoryGroup, c); !errors.Is(err, directory.ErrConflict) {
			return &c.Webhook, replicas.AfterSteps(conflicts, err)
		}
	}
}

// requestID identifies a request and its retries. Without a key it is random.
func requestID(operation, venueID, idempotencyKey string) ([16]byte, error) {
	return input.HalfFingerprint(operation, venueID, cmp.Or(idempotencyKey, rand.Text())), input.CheckOptionalText("Idempotency-Key", idempotencyKey)
}

func newSecret() string {
	var key [32]byte
	rand.Read(key[:])
	return "whsec_" + base64.StdEncoding.EncodeToString(key[:])
}

func (s *service) set(w *directory.Webhook, to Settings) error {
	if err := s.outbox.Networks.CheckURL(to.URL); err != nil {
		return input.Invalid("url", "%v", err)
	}
	if n := len(to.OtherVenues); n > directory.MaxKeyVenues {
		return input.Invalid("other_venues", "has %d venues; at most %d are allowed", n, directory.MaxKeyVenues)
	}
	for i, v := range to.OtherVenues {
		if err := checkVenue(fmt.Sprintf("other_venues[%d]", i), v); err != nil {
			return err
		}
	}
	w.URL = to.URL
	w.News = to.News
	w.Imported = to.Imported
	w.OtherVenues = slices.Clone(to.OtherVenues)
	return nil
}

func settingsOf(w *directory.Webhook) Settings {
	return Settings{URL: w.URL, News: w.News, Imported: w.Imported, OtherVenues: slices.Clone(w.OtherVenues)}
}

func (a *Settings) equal(b *Settings) bool {
	return a.URL == b.URL && a.News == b.News && a.Imported == b.Imported && slices.Equal(a.OtherVenues, b.OtherVenues)
}

func (s *service) shown(w *directory.Webhook) Webhook {
	out := Webhook{WebhookID: webhooks.WebhookID(w), VenueID: w.Venue, Settings: settingsOf(w), CreatedAt: localtime.FromLog(w.Created)}
	if until := localtime.FromLog(w.OldUntil); until.After(s.outbox.Wall()) {
		out.OldSecretExpiresAt = until
	}
	return out
}

func (s *service) withSecret(w *directory.Webhook, err error) (Webhook, error) {
	if err != nil {
		return Webhook{}, err
	}
	out := s.shown(w)
	out.Secret = w.Secret
	return out, nil
}

func (s *service) withProgress(ctx context.Context, w *directory.Webhook) (Webhook, error) {
	out := s.shown(w)
	at, err := s.outbox.OldestPending(ctx, w)
	if at != 0 {
		out.PendingSince = localtime.FromLog(at)
	}
	return out, err
}
