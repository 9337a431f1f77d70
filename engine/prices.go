package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A quote takes the steps of a claim, but commits nothing, so it repeats the log's checks on this node's replica.

// QuoteRequest asks what a hold would cost. Its fields are those of HoldRequest. With nothing but a Voucher, it checks the code.
type QuoteRequest struct {
	EventID    string
	SeatIDs    []string
	Areas      []AreaRequest
	Best       *BestRequest
	Orphans    Orphans
	Tickets    []TicketRequest
	Voucher    string
	ChannelKey string
	Channels   []string
	Package    string
	Through    string

	HolderID       string // optional; AdmissionToken must then be theirs
	AdmissionToken string // needed for an event with a waiting room, if NeedsAdmission
	AtCounter      bool
	WaiveFees      []string
}

// NeedsAdmission reports whether the quote would reveal more than public prices: that a voucher or a channel key is valid, or
// which seats are the best available.
func (r *QuoteRequest) NeedsAdmission() bool {
	return r.Voucher != "" || r.ChannelKey != "" || r.Best != nil
}

// Quote is what a hold would cost at the moment. It promises neither the seats nor the price.
type Quote struct {
	EventID  string         `json:"event_id"`
	SeatIDs  []string       `json:"seat_ids"` // in chart order; never nil
	Areas    []AreaRequest  `json:"areas,omitempty"`
	Amount   Money          `json:"amount,omitzero"`     // as in Hold
	Price    *pricing.Price `json:"price,omitempty"`     // as Hold.Price returns it
	Package  string         `json:"package,omitempty"`   // as in HoldRequest; EventID is then its first night
	Through  string         `json:"through,omitempty"`   // as in HoldRequest
	EventIDs []string       `json:"event_ids,omitempty"` // the nights that the package or span has now
}

// Quote prices a selection and checks its ticket types and voucher as Hold does, but holds nothing. It finds the seats for Best,
// and does not check whether named seats are free. It begins no session in a waiting room. Read-only.
//
// Quote never calls Config.Admission, which may accept a token only once. If that is set and the event requires an admission,
// Quote rejects every request whose NeedsAdmission is true.
//
// Errors: *InvalidError, *invalid.UnknownSeatError, *SeatsUnavailableError if there are no best seats, *ClaimSizeError,
// *TicketsMissingError, a claim's errors about vouchers and admissions, ErrUnknownEvent, ErrUnknownArea, ErrUnknownChannel,
// ErrNoPlan, read errors.
func (eng *Engine) Quote(ctx context.Context, r QuoteRequest) (q Quote, err error) {
	e := instanceOf(eng)
	c := &claim{e: e}
	if r.HolderID != "" {
		c.holder, err = input.Holder(r.HolderID)
	}

	if r.Package != "" || r.Through != "" {
		if err := cmp.Or(e.check(ctx), err, settings.CheckOrphans(r.Orphans)); err != nil {
			return q, err
		}
		return e.quoteNights(ctx, c.holder, &r)
	}

	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), err, settings.CheckOrphans(r.Orphans))
	if err != nil {
		return q, err
	}
	if err := cmp.Or(e.catalog.CheckVisible(ctx, ref), e.replicas.AwaitFreshness(ctx, ref.Group)); err != nil {
		return q, err
	}

	for range txn.MaxTries {
		err = txn.Confirm(ctx, ref, func(ref *catalog.Event) (err error) {
			q, err = c.quote(ctx, ref, &r)
			return err
		})
		if err == nil {
			return q, nil
		}
		if !errors.Is(err, ErrSettingsChanged) {
			return Quote{}, err
		}
		ref, err = e.catalog.Local(ctx, ref)
		if err != nil {
			return Quote{}, err
		}
	}
	return Quote{}, ErrSettingsChanged
}

func (r *QuoteRequest) claim() HoldRequest {
	return HoldRequest{
		EventID: r.EventID, SeatIDs: r.SeatIDs, Areas: r.Areas, Best: r.Best, Orphans: r.Orphans, Tickets: r.Tickets, Voucher: r.Voucher,
		ChannelKey: r.ChannelKey, Channels: r.Channels, AdmissionToken: r.AdmissionToken, AtCounter: r.AtCounter, WaiveFees: r.WaiveFees,
		Package: r.Package, Through: r.Through,
	}
}

func (r *QuoteRequest) onlyChecksVoucher() bool {
	return r.Voucher != "" && r.Best == nil && len(r.SeatIDs)+len(r.Areas)+len(r.Tickets) == 0
}

func (c *claim) admitQuote(ctx context.Context, ref *catalog.Event, r *QuoteRequest) error {
	if err := ref.CheckGuest(identityFrom(ctx)); err != nil || !r.NeedsAdmission() {
		return err
	}

	// Config.Admission may accept a token only once, so a quote must not use the token up.
	admittedByApplication := ref.Gated && c.e.cfg.Admission != nil
	if admittedByApplication && !r.AtCounter {
		return fmt.Errorf("%w: %s checks admissions only when seats are held", ErrAdmissionRequired, ref.ID)
	}
	return c.admit(ctx, ref, new(r.claim()))
}

func (c *claim) quote(ctx context.Context, ref *catalog.Event, r *QuoteRequest) (q Quote, err error) {
	if err := c.admitQuote(ctx, ref, r); err != nil {
		return q, err
	}
	wanted := r.claim()
	q = Quote{EventID: ref.ID, SeatIDs: []string{}}
	if r.onlyChecksVoucher() {
		return q, checkVoucher(ctx, ref, r.Voucher)
	}

	// Plan the claim as Hold does.
	part, err := c.resolveOne(ref, &wanted)
	if err == nil {
		const only = 0
		termsErr := c.makeTerms(ctx, only, &wanted.items()[only], &wanted, nil)
		companionErr := c.pairCompanions(ctx, ref, &part.item, nil, r.AtCounter)
		err = cmp.Or(termsErr, companionErr)
	}
	if err == nil {
		err = c.openChannels(ctx, r.Channels)
	}
	if err != nil {
		return q, err
	}

	// Check the terms, and search for the best seats, as the log would.
	terms := part.termsOrUsual()
	seats := part.item.Seats
	if err := checkTerms(ctx, ref, &terms, part.item.Channel); err != nil {
		return q, err
	}
	if r.Best != nil {
		best, err := c.findSameSeats(ctx)
		if err != nil {
			return q, err
		}
		seats = append(best, seats...)
	}

	q.SeatIDs, q.Areas = placesOf(ref, seats)
	return q, txn.Local(ctx, ref, func(v txn.View) error {
		if v.Version != ref.Version {
			return ErrSettingsChanged
		}
		const noReplacedHold = 0
		channel := v.Inventory().ChannelWithKey(part.item.Channel)
		sale, err := billing.Quote(v, seats, terms.HoldTerms, channel, noReplacedHold)
		if sale.Bill != nil {
			q.Amount = sale.Amount
			q.Price = &sale.Price
		}
		return err
	})
}

func checkVoucher(ctx context.Context, ref *catalog.Event, code string) error {
	terms := boxoffice.EventTerms{Event: ref.No, Settings: ref.Version, Voucher: pricing.Code(code)}
	if found, err := vouchers.SetTerms(ref, &terms); !found || err != nil {
		return cmp.Or(err, ErrUnknownVoucher)
	}
	return checkTerms(ctx, ref, &terms, [16]byte{})
}

// checkTerms returns the error with which the log would reject the terms or the channel. key is the channel key's hash, or zero
// for the general sale.
func checkTerms(ctx context.Context, ref *catalog.Event, terms *boxoffice.EventTerms, key [16]byte) error {
	var res shard.Result
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		if refused := v.Office.Refuses(v.Now, &boxoffice.Terms{Events: []boxoffice.EventTerms{*terms}}, &res); refused {
			return nil // res has the reason
		}
		if key != [16]byte{} && v.Inventory().ChannelWithKey(key) == "" {
			res.Err = ErrUnknownChannel
		}
		return nil
	}); err != nil {
		return err
	}
	return rejection(ref, &res, nil)
}
