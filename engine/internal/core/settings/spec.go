package settings

import (
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/payment"
)

// Spec has the fields of engine.EventSpec, which documents them. Package engine converts between the two, so the compiler keeps them
// equal. The log stores their JSON.
type Spec struct {
	VenueID                   string                   `json:"venue_id"`
	EventDate                 string                   `json:"event_date"`
	ShowTime                  string                   `json:"show_time,omitempty"`
	Space                     string                   `json:"space,omitempty"`
	Timezone                  string                   `json:"timezone,omitempty"`
	ChartID                   string                   `json:"chart_id"`
	StockID                   string                   `json:"stock_id,omitempty"`
	Name                      string                   `json:"name,omitempty"`
	IDSuffix                  int                      `json:"id_suffix,omitempty"`
	Unpublished               bool                     `json:"unpublished,omitempty"`
	Series                    string                   `json:"series,omitempty"`
	OnsaleAt                  *time.Time               `json:"onsale_at,omitempty"`
	OffsaleAt                 *time.Time               `json:"offsale_at,omitempty"`
	OnsaleLocal, OffsaleLocal string                   `json:"-"`
	OffsaleBeforeSeconds      *int                     `json:"offsale_before_seconds,omitempty"`
	HoldSeconds               int                      `json:"hold_seconds,omitempty"`
	Prices                    map[string]payment.Money `json:"prices,omitempty"`
	eventspec.PriceSettings
	KeepAfterDecline   bool                         `json:"keep_after_decline,omitempty"`
	CancelOnDispute    payment.DisputeStatus        `json:"cancel_on_dispute,omitempty"`
	Resale             eventspec.ResalePolicy       `json:"resale,omitempty"`
	Checkout           *eventspec.Checkout          `json:"checkout,omitempty"`
	GuestCheckout      bool                         `json:"guest_checkout,omitempty"`
	ConfirmEmail       bool                         `json:"confirm_email,omitempty"`
	MailTo             eventspec.MailTo             `json:"mail_to,omitempty"`
	Strategy           eventspec.Mode               `json:"strategy,omitempty"`
	Orphans            eventspec.Orphans            `json:"orphans,omitempty"`
	Limits             *eventspec.Limits            `json:"limits,omitempty"`
	PairCompanions     bool                         `json:"pair_companions,omitempty"`
	Channels           map[string]eventspec.Channel `json:"channels,omitempty"`
	WaitingRoom        *eventspec.WaitingRoom       `json:"waiting_room,omitempty"`
	WithoutWaitingRoom bool                         `json:"-"`
	AllowGuessable     bool                         `json:"-"`
	IdempotencyKey     string                       `json:"-"`
}
