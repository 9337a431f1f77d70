// Package guest defines the requests, results and errors of guest checkout, in which the cluster itself issues buyer tokens to visitors
// who have no account at a shop. Start at boxoffice.Office.GuestToken.
package guest

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine/renewal"
)

// A guest is anonymous, or has confirmed an e-mail address by presenting a Challenge with a mailed code. Having no account, a
// guest returns through a link in a mail, which is exchanged for a LinkToken. One secret of the cluster signs tokens, codes and
// links.

var (
	// ErrCheckoutOff means that the event does not sell to guests.
	ErrCheckoutOff = errors.New("usher: the event has no guest checkout")
	// ErrConfirmationRequired means that the guest is anonymous, and the event has ConfirmEmail.
	ErrConfirmationRequired = errors.New("usher: guests must confirm an e-mail address first")
	// ErrCodeInvalid means that a code is wrong, has expired, or was sent for another address, venue or challenge.
	ErrCodeInvalid = errors.New("usher: the code is wrong or has expired")
	// ErrLinkInvalid means that a link is incomplete, that its address has changed, that its offer has ended, or that its secret
	// is no longer accepted.
	ErrLinkInvalid = errors.New("usher: the link is incomplete or no longer valid")
)

// Request asks for a guest's token. With only an EventID, it makes a new, anonymous guest.
type Request struct {
	EventID string
	// RefreshToken is that of an earlier Token for the same venue. It is ignored if there is a code.
	RefreshToken string
	// Email, Challenge and Code confirm an address. Give all three or none.
	Email, Challenge, Code string
}

// Confirms reports whether the request tries to confirm an address.
func (r *Request) Confirms() bool { return r.Email != "" || r.Challenge != "" || r.Code != "" }

// Token is a guest's buyer token for the events of one venue.
type Token struct {
	Token        string    `json:"token"`
	ExpiresAt    time.Time `json:"expires_at"`
	HolderID     string    `json:"holder_id"`
	RefreshToken string    `json:"refresh_token"`
	Confirmed    bool      `json:"confirmed"`
}

// CodeRequest asks for a code that confirms an address.
type CodeRequest struct {
	EventID, Email string
	Language       string // a BCP 47 tag; empty: that of the venue
	// Permit is for rate limits, and may be nil. It is called only for a valid request, and its error prevents the message.
	Permit func() error
}

// Challenge identifies a code that is being sent.
type Challenge struct {
	Challenge string    `json:"challenge"`
	ExpiresAt time.Time `json:"expires_at"`
}

// LinkToken is the buyer token for a mailed link. It has a BookingID, the EntryID of an entry on a waiting list, a Ticket or a Renewal.
type LinkToken struct {
	Token     string    `json:"token"`
	ExpiresAt time.Time `json:"expires_at"`
	HolderID  string    `json:"holder_id"`
	EventID   string    `json:"event_id"`
	BookingID string    `json:"booking_id,omitempty"`
	EntryID   string    `json:"entry_id,omitempty"`
	Ticket    string    `json:"ticket,omitempty"` // the queue ticket, for the link to an admission
	Email     string    `json:"email,omitempty"`  // with Ticket: the address to which the link was sent
	// Renewal is set for the link of a renewal. Email is then set too, if the subscriber has an address.
	Renewal *renewal.Offer `json:"renewal,omitempty"`
}

// MaxOverlap is the longest Rotation.Overlap.
const MaxOverlap = 730 * 24 * time.Hour

// Rotation replaces the secret that signs tokens, codes and links.
type Rotation struct {
	Overlap        time.Duration // for how long the previous secret is still accepted
	IdempotencyKey string
}

// Secret describes the cluster's secret, without revealing it.
type Secret struct {
	Revision           int       `json:"revision"` // 1, plus the number of rotations
	CreatedAt          time.Time `json:"created_at"`
	OldSecretExpiresAt time.Time `json:"old_secret_expires_at,omitzero"` // zero: there is no overlap
}

// SaleQuery asks whether anybody can buy an event's tickets online.
type SaleQuery struct {
	EventID string
	// Trusting means that the server does not require Usher's keys, even if there are some.
	Trusting bool
	// HiddenAddresses is a guess that the server is behind a proxy that it does not trust. It counts until actual guests show
	// whether addresses are hidden.
	HiddenAddresses bool
}

// SaleCheck says whether buyers have a way to authenticate, and whether guests are protected from scripts. It ignores
// whether the event is on sale.
type SaleCheck struct {
	CanBuy  bool    `json:"can_buy"`
	Warning Warning `json:"warning,omitempty"` // the most urgent one
	// Each of these flags is set whenever the warning of its name applies, even if another is more urgent.
	UnknownAddresses    bool `json:"unknown_addresses,omitempty"`
	AnonymousGuests     bool `json:"anonymous_guests,omitempty"`
	PresalePricesUnused bool `json:"presale_prices_unused,omitempty"`
}

// Warning is a problem with how an event sells online.
type Warning string

// The warnings, the most urgent first.
const (
	NoPrices         Warning = "no_prices"          // an earlier release has stored the event with guest checkout and without prices, so it sells nothing
	NoSignIn         Warning = "no_sign_in"         // there is neither guest checkout nor a key that signs tokens for the venue
	CodesNeedMail    Warning = "codes_need_mail"    // guests must confirm an address, but the engine sends no mail
	TicketsNotMailed Warning = "tickets_not_mailed" // guests can buy, but the engine sends no mail
	UnknownAddresses Warning = "unknown_addresses"  // the IP addresses of guests are unknown, so no network's share applies
	AnonymousGuests  Warning = "anonymous_guests"   // guests need not confirm an address, so a script with many IP addresses is unbounded
	// PresalePricesUnused means that a presale includes the seats of the general sale, to which its channel's own prices do not apply.
	PresalePricesUnused Warning = "presale_prices_unused"
)
