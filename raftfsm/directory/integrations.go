package directory

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The limits of integrations.
const (
	MaxVenueWebhooks = 5
	MaxWebhooks      = shard.MaxVenueSubscribers // of all venues, so that every group has room for them
	MaxWebhookURL    = 2048                      // bytes
	MaxVenueOrigins  = 50
	MaxOriginVenues  = 10_000        // venues that have origins
	MaxOriginLen     = math.MaxUint8 // bytes
)

// The errors of commands about webhooks.
var (
	ErrUnknownWebhook  = errors.New("usher: no such webhook")
	ErrWebhookExists   = errors.New("usher: the venue has another webhook with this URL")
	ErrTooManyWebhooks = fmt.Errorf("usher: a venue may have %d webhooks, and all venues together %d: delete one first", MaxVenueWebhooks, MaxWebhooks)
)

// Integrations connect venues with their shops. Slices and records are replaced, never changed, so a copy needs no lock.
type Integrations struct {
	Webhooks []*Webhook    // in order of creation
	Origins  []*SetOrigins // sorted by venue; none is empty
	Changes  uint64        // counts changes on this replica; not in snapshots or digests
}

// Integrations returns the integrations of all venues.
func (d *Directory) Integrations() Integrations { return d.integrations }

// Commands yields the commands that rebuild the integrations, for a snapshot.
func (x Integrations) Commands(yield func(opcode.Command) bool) {
	for _, w := range x.Webhooks {
		if !yield(&PutWebhook{Webhook: *w}) {
			return
		}
	}
	for _, o := range x.Origins {
		if !yield(o) {
			return
		}
	}
}

// Webhook is a URL that receives the changes of a venue. The directory has its secrets in full, since any node may send.
type Webhook struct {
	ID          [10]byte
	Venue, URL  string
	OtherVenues []string // the other venues that a booking over several events may include
	News        bool     // also send event notifications
	Imported    bool     // also send the imports of bookings
	Secret      string
	OldSecret   string   // also signs, until OldUntil
	OldUntil    int64    // unix ms
	Rotation    [16]byte // identifies the request that set Secret, to detect a retry
	Created     int64    // unix ms
	Revision    uint32   // from 1
}

// hasAccessOf reports whether the same receiver gets the same venues' bookings, signed with the same secret.
func (w *Webhook) hasAccessOf(other *Webhook) bool {
	return w.URL == other.URL && w.Secret == other.Secret && slices.Equal(w.OtherVenues, other.OtherVenues)
}

// Webhook returns a venue's webhook, or nil.
func (x Integrations) Webhook(venue string, id [10]byte) *Webhook {
	if at := x.indexOf(id); at >= 0 && x.Webhooks[at].Venue == venue {
		return x.Webhooks[at]
	}
	return nil
}

func (x Integrations) indexOf(id [10]byte) int {
	return slices.IndexFunc(x.Webhooks, func(w *Webhook) bool { return w.ID == id })
}

// PutWebhook adds or replaces a webhook.
type PutWebhook struct {
	Webhook
	Replaces uint32 // the Revision that the webhook must have; 0: it must not exist
}

var opPutWebhook = opcode.Define[PutWebhook](opcode.Op{Number: 91, Since: shard.IsolationVersion})

func (*PutWebhook) Op() *opcode.Op { return opPutWebhook }

// Fields encodes or decodes the command.
func (c *PutWebhook) Fields(f *fields.Fields) {
	f.Array(c.ID[:])
	for _, text := range []*string{&c.Venue, &c.Secret, &c.OldSecret} {
		fields.Blob(f, fields.Len8, text, MaxKeyText)
	}
	fields.Blob(f, fields.Len16, &c.URL, MaxWebhookURL)
	nameFields(f, &c.OtherVenues)
	f.Flags(&c.News, &c.Imported)
	fields.Fixed64(f, &c.OldUntil)
	f.Array(c.Rotation[:])
	fields.Fixed64(f, &c.Created)
	fields.Fixed32(f, &c.Revision)
	fields.Fixed32(f, &c.Replaces)
}

// apply returns ErrConflict unless the webhook has the revision c.Replaces, even for a retry.
func (c *PutWebhook) apply(d *Directory, _ int64, out *shard.Result) {
	stored := &d.integrations
	at := stored.indexOf(c.ID)
	out.Err = c.check(stored.Webhooks, at)
	if out.Err != nil {
		return
	}
	stored.Changes++
	if at < 0 {
		stored.Webhooks = append(slices.Clip(stored.Webhooks), new(c.Webhook))
		return
	}
	stored.Webhooks = slices.Clone(stored.Webhooks)
	stored.Webhooks[at] = new(c.Webhook)
}

// check returns why the command cannot be applied. at is the webhook's index in all, or -1.
func (c *PutWebhook) check(all []*Webhook, at int) error {
	isNew := at < 0
	isIncomplete := c.Venue == "" || c.URL == "" || c.Secret == ""
	if isIncomplete || c.Revision <= c.Replaces {
		return inventory.ErrBadRequest
	}

	if isNew {
		if c.Replaces != 0 {
			return ErrConflict
		}
	} else if present := all[at]; present.Revision != c.Replaces || present.Venue != c.Venue {
		return ErrConflict
	}

	others := 0
	for i, w := range all {
		if i == at || w.Venue != c.Venue {
			continue
		}
		others++
		if w.URL == c.URL {
			return ErrWebhookExists
		}
	}
	clusterIsFull := isNew && len(all) >= MaxWebhooks
	if others >= MaxVenueWebhooks || clusterIsFull {
		return ErrTooManyWebhooks
	}
	return nil
}

// DeleteWebhook deletes a venue's webhook. It is idempotent.
type DeleteWebhook struct {
	ID    [10]byte
	Venue string
}

var opDeleteWebhook = opcode.Define[DeleteWebhook](opcode.Op{Number: 92, Since: shard.IsolationVersion})

func (*DeleteWebhook) Op() *opcode.Op { return opDeleteWebhook }

func (c *DeleteWebhook) Fields(f *fields.Fields) {
	f.Array(c.ID[:])
	fields.Blob(f, fields.Len8, &c.Venue, MaxKeyText)
}

func (c *DeleteWebhook) apply(d *Directory, _ int64, _ *shard.Result) {
	if stored := &d.integrations; stored.Webhook(c.Venue, c.ID) != nil {
		at := stored.indexOf(c.ID)
		stored.Webhooks = slices.Concat(stored.Webhooks[:at], stored.Webhooks[at+1:])
		stored.Changes++
		d.forgetCreatorsOf(webhookID(c.ID))
	}
}

// SetOrigins replaces the web origins whose pages may act at a venue.
type SetOrigins struct {
	Venue   string
	Origins []string
}

var opSetOrigins = opcode.Define[SetOrigins](opcode.Op{Number: 93, Since: shard.IsolationVersion})

func (*SetOrigins) Op() *opcode.Op { return opSetOrigins }

func (c *SetOrigins) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.Venue, MaxKeyText)
	nameFields(f, &c.Origins)
}

func (c *SetOrigins) apply(d *Directory, _ int64, out *shard.Result) {
	stored := &d.integrations
	at, known := stored.findOrigins(c.Venue)
	addsVenue := !known && len(c.Origins) > 0
	tooManyVenues := addsVenue && len(stored.Origins) >= MaxOriginVenues
	if c.Venue == "" || len(c.Origins) > MaxVenueOrigins || tooManyVenues {
		out.Err = inventory.ErrBadRequest
		return
	}

	rest := stored.Origins[at:]
	if known {
		rest = rest[1:]
	}
	var own []*SetOrigins
	if len(c.Origins) > 0 {
		own = append(own, new(*c))
	}
	stored.Origins = slices.Concat(stored.Origins[:at], own, rest)
	stored.Changes++
}

// mayList reports whether a caller who is limited to some venues lists only origins that those have. The caller has been checked
// before, but an origin may have been withdrawn since.
func (d *Directory) mayList(caller apikey.ID, c *SetOrigins) bool {
	venues := d.credential(caller).venues
	return len(venues) == 0 || d.integrations.NewOrigin(venues, c.Origins) == ""
}

// NewOrigin returns the first of origins that none of the venues lists, or "".
func (x Integrations) NewOrigin(venues, origins []string) string {
	for _, origin := range origins {
		if !slices.ContainsFunc(venues, func(venue string) bool { return slices.Contains(x.OriginsOf(venue), origin) }) {
			return origin
		}
	}
	return ""
}

// OriginsOf returns a venue's origins.
func (x Integrations) OriginsOf(venue string) []string {
	if at, known := x.findOrigins(venue); known {
		return x.Origins[at].Origins
	}
	return nil
}

func (x Integrations) findOrigins(venue string) (at int, known bool) {
	return slices.BinarySearchFunc(x.Origins, venue, func(o *SetOrigins, venue string) int { return strings.Compare(o.Venue, venue) })
}
