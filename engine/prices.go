package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file exposes prices. It quotes what a hold would cost, by taking the steps of a claim without committing it, and it manages
// an event's vouchers, which are discount codes. Package pricing does the arithmetic. A claim's terms are what determines its
// price: its ticket types, voucher and channel.

// Settings of an event's prices; see the fields of EventSpec.
type (
	// PriceSettings holds all price settings besides EventSpec.Prices, which are the prices by category.
	PriceSettings = eventspec.PriceSettings
	// ChannelPrices are the prices of a channel's seats. Anything they omit falls back to the general prices.
	ChannelPrices = pricing.ChannelPrices
	// SeatPrice is the price of an individual seat, which overrides its category's.
	SeatPrice = pricing.SeatPrice
	// Fee is an additional charge: an Amount, or a Percent of the discounted price of the places.
	Fee = pricing.Fee
	// Voucher discounts the places of one hold by a total Amount or by a Percent.
	Voucher = pricing.Voucher
	// CodedVoucher is a voucher with its code.
	CodedVoucher = pricing.CodedVoucher
	// TicketRule says that tickets of one type are only sold together with others.
	TicketRule = pricing.TicketRule
	// ReservedType says who may have a ticket type besides staff.
	ReservedType = eventspec.ReservedType
	// TicketTypeInfo holds the display name, the taxes, the dates and the cap of a ticket type.
	TicketTypeInfo = eventspec.TicketTypeInfo
	// Percent is a percentage in hundredths: 1250 is 12.5 %.
	Percent = pricing.Percent
)

// The values of Fee.Per.
const (
	PerTicket  = pricing.PerTicket  // per place; refunded with it
	PerBooking = pricing.PerBooking // once for each event of a booking, but once for a package or a span; refunded with the last place
)

// The parts of a hold's amount.
type (
	// Price is the breakdown of an amount: the prices of all Places and the Fees, minus the Discounts, plus added taxes.
	Price = pricing.Price
	// PlacePrice is the price of one place, before fees and discount.
	PlacePrice = pricing.PlacePrice
	// FeePrice is the amount charged for one fee.
	FeePrice = pricing.FeePrice
	// Discount is the amount deducted by a voucher.
	Discount = pricing.Discount
)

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

// NeedsAdmission reports whether the quote reveals more than the event's public prices: whether a code or a key is right, or which
// seats are the best.
func (r *QuoteRequest) NeedsAdmission() bool {
	return r.Voucher != "" || r.ChannelKey != "" || r.Best != nil
}

// Quote is what a hold would cost at the moment. It promises neither the seats nor the price.
type Quote struct {
	EventID  string        `json:"event_id"`
	SeatIDs  []string      `json:"seat_ids"` // in chart order; never nil
	Areas    []AreaRequest `json:"areas,omitempty"`
	Amount   Money         `json:"amount,omitzero"`     // as in Hold
	Price    *Price        `json:"price,omitempty"`     // as Hold.Price returns it
	Package  string        `json:"package,omitempty"`   // as in HoldRequest; EventID is then its first night
	Through  string        `json:"through,omitempty"`   // as in HoldRequest
	EventIDs []string      `json:"event_ids,omitempty"` // the nights that the package or span has now
}

// Quote prices a selection and checks its ticket types and voucher as Hold does, but holds nothing. It finds the seats for Best,
// and does not check whether named seats are free. It begins no session in a waiting room. It never asks Config.Admission, which may
// accept a token only once, so with that a gated event rejects all quotes that need an admission. Read-only.
//
// Errors: *InvalidError, *UnknownSeatError, *SeatsUnavailableError if there are no best seats, *ClaimSizeError, *TicketsMissingError,
// a claim's errors about vouchers and admissions, ErrUnknownEvent, ErrUnknownArea, ErrUnknownChannel, ErrNoPlan, read errors.
func (eng *Engine) Quote(ctx context.Context, r QuoteRequest) (q Quote, err error) {
	e := instanceOf(eng)
	c := &claim{e: e}
	if r.HolderID != "" {
		c.holder, err = input.Holder(r.HolderID)
	}

	// A package or a span covers several events, and has a path of its own.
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

	// If the event's settings change during the quote, try again with the new ones.
	for range txn.MaxTries {
		err = txn.Confirm(ctx, ref, func(ref *catalog.Event) (err error) {
			q, err = c.quote(ctx, ref, &r)
			return err
		})
		if !errors.Is(err, ErrSettingsChanged) {
			break
		}
		ref, err = e.catalog.Local(ctx, ref)
		if err != nil {
			break
		}
		err = ErrSettingsChanged // the result if this was the last try
	}
	if err != nil {
		return Quote{}, err
	}
	return q, nil
}

// claim returns the request for the hold that is quoted.
func (r *QuoteRequest) claim() HoldRequest {
	return HoldRequest{
		EventID: r.EventID, SeatIDs: r.SeatIDs, Areas: r.Areas, Best: r.Best, Orphans: r.Orphans, Tickets: r.Tickets, Voucher: r.Voucher,
		ChannelKey: r.ChannelKey, Channels: r.Channels, AdmissionToken: r.AdmissionToken, AtCounter: r.AtCounter, WaiveFees: r.WaiveFees,
		Package: r.Package, Through: r.Through,
	}
}

// onlyChecksVoucher reports whether the request has a voucher, but no seats to price.
func (r *QuoteRequest) onlyChecksVoucher() bool {
	return r.Voucher != "" && r.Best == nil && len(r.SeatIDs)+len(r.Areas)+len(r.Tickets) == 0
}

// admitQuote checks that the caller may have a quote for an event.
func (c *claim) admitQuote(ctx context.Context, ref *catalog.Event, r *QuoteRequest) error {
	if err := checkGuestCaller(ctx, ref); err != nil || !r.NeedsAdmission() {
		return err
	}
	if ref.Gated && c.e.cfg.Admission != nil && !(r.AtCounter && identityFrom(ctx).May(access.Run)) {
		return fmt.Errorf("%w: %s checks admissions only when seats are held", ErrAdmissionRequired, ref.ID)
	}
	return c.admit(ctx, ref, new(r.claim()))
}

// quote validates the request like a claim, and prices it. It checks the ticket types and the voucher locally, in place of the log.
func (c *claim) quote(ctx context.Context, ref *catalog.Event, r *QuoteRequest) (q Quote, err error) {
	if err := c.admitQuote(ctx, ref, r); err != nil {
		return q, err
	}
	wanted := r.claim()
	q = Quote{EventID: ref.ID, SeatIDs: []string{}}
	if r.onlyChecksVoucher() {
		return q, checkVoucher(ctx, ref, r.Voucher)
	}

	// Plan the claim: its seats, its terms and its channel.
	p, err := c.resolveOne(ref, &wanted)
	if err == nil {
		err = cmp.Or(c.makeTerms(ctx, 0, &wanted.items()[0], &wanted, nil), c.pairCompanions(ctx, ref, &p.item, nil, r.AtCounter))
	}
	if err == nil {
		err = c.openChannels(ctx, r.Channels)
	}
	if err != nil {
		return q, err
	}

	// Check the terms, and search for the best seats, as the log would.
	terms := p.termsOrUsual()
	seats := p.item.Seats
	if err := checkTerms(ctx, ref, &terms, p.item.Channel); err != nil {
		return q, err
	}
	if r.Best != nil {
		best, err := c.findSameSeats(ctx)
		if err != nil {
			return q, err
		}
		seats = append(best, seats...)
	}

	// Price the seats, provided that the settings are still those of the plan.
	q.SeatIDs, q.Areas = placesOf(ref, seats)
	return q, txn.Local(ctx, ref, func(v txn.View) error {
		if v.Version != ref.Version {
			return ErrSettingsChanged
		}
		sale, err := billing.Quote(v, seats, terms.HoldTerms, v.Inventory().ChannelWithKey(p.item.Channel), 0)
		if sale.Bill != nil {
			q.Amount = sale.Amount
			q.Price = &sale.Price
		}
		return err
	})
}

// checkVoucher returns an error unless a claim could use the voucher now.
func checkVoucher(ctx context.Context, ref *catalog.Event, code string) error {
	terms := boxoffice.EventTerms{Event: ref.No, Settings: ref.Version, HoldTerms: boxoffice.HoldTerms{Voucher: pricing.Code(code)}}
	if found, err := vouchers.SetTerms(ref, &terms); !found || err != nil {
		return cmp.Or(err, ErrUnknownVoucher)
	}
	return checkTerms(ctx, ref, &terms, [16]byte{})
}

// checkTerms returns the error with which the log would reject a claim's terms or its channel. key is the hash of the channel's
// key, or zero for the general sale.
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

// VoucherUse is an event's voucher with its usage.
type VoucherUse struct {
	Code string `json:"code"`
	Voucher
	Used int `json:"used"` // the number of holds and bookings that currently use it; a use is freed when one ends
	// TicketsUsed is the number of their tickets. A ticket is freed when it is cancelled or resold.
	TicketsUsed int `json:"tickets_used"`
}

// HasReservedType reports whether one of these tickets is of a type in an event's ReservedTypes. It reads only this replica, and
// is false for an event that is unknown there.
func (eng *Engine) HasReservedType(ctx context.Context, eventID string, tickets []TicketRequest) bool {
	e := instanceOf(eng)
	if e.check(ctx) != nil {
		return false
	}
	ref := e.catalog.Cached(eventID)
	if ref == nil {
		ref, _, _ = e.find(WithConsistency(ctx, Local), catalog.EventID(eventID))
	}
	return ref != nil && len(ref.Settings.ReservedTypes) > 0 && slices.ContainsFunc(tickets, func(t TicketRequest) bool {
		_, reserved := ref.Settings.ReservedTypes[strings.TrimSpace(t.Type)]
		return reserved
	})
}

// MaxVouchers is the maximum number of an event's vouchers, besides those in its settings.
const MaxVouchers = vouchers.Max // 200,000

// ErrTooManyVouchers means that an event would have more than MaxVouchers.
var ErrTooManyVouchers = boxoffice.ErrTooManyVouchers

// Vouchers returns all vouchers of an event, ordered by code. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) Vouchers(ctx context.Context, eventID string) (list []VoucherUse, _ error) {
	for q, more := (VoucherQuery{EventID: eventID}), true; more; more = q.After != "" {
		page, err := eng.ListVouchers(ctx, q)
		if err != nil {
			return nil, err
		}
		list = append(list, page.Items...)
		q.After = page.Next
	}
	slices.SortFunc(list, func(a, b VoucherUse) int { return strings.Compare(a.Code, b.Code) })
	return list, nil
}

// VoucherQuery selects a page of an event's vouchers.
type VoucherQuery struct {
	EventID string
	Code    string // only the voucher with this code, case-insensitive; empty: all
	After   string // VoucherPage.Next of the previous page; empty: the first page
	Limit   int    // 1…1000; 0 means 1000, or all that are in the event's settings if these are more
}

// VoucherPage is a page of vouchers. Those in the event's settings come first, by code, and then the others in the order in
// which they were added.
type VoucherPage struct {
	Items []VoucherUse `json:"items"`
	Next  string       `json:"next,omitempty"` // empty: there are no more
}

// ListVouchers returns a page of an event's vouchers. Errors: *InvalidError, ErrUnknownEvent, read errors.
func (eng *Engine) ListVouchers(ctx context.Context, q VoucherQuery) (VoucherPage, error) {
	return read(ctx, instanceOf(eng), catalog.EventID(q.EventID), func(v txn.View, _ uint32) (page VoucherPage, err error) {
		var list []CodedVoucher
		if code := pricing.Code(q.Code); q.Code == "" {
			list, page.Next, err = vouchers.Page(v, q.After, cmp.Or(q.Limit, max(1000, len(v.Settings.Vouchers))))
		} else if one, found := vouchers.Find(v, code); found {
			list = append(list, CodedVoucher{Code: code, Voucher: one})
		}

		// Add how often each voucher has been used.
		page.Items = make([]VoucherUse, len(list))
		for i, one := range list {
			used := vouchers.Usage(v, &one)
			page.Items[i] = VoucherUse{one.Code, one.Voucher, int(used.Uses), int(used.Tickets)}
		}
		return page, err
	}, input.PageLimit(new(q.Limit)))
}

// VoucherAddition adds vouchers to an event.
type VoucherAddition struct {
	EventID        string
	List           []CodedVoucher // an unguessable Code is generated for each one that has none
	IdempotencyKey string         // as in EventSpec; a retry gets the same generated codes
}

// AddedVouchers is the result of AddVouchers.
type AddedVouchers struct {
	Added    int             `json:"added"`    // how many are new
	Changed  int             `json:"changed"`  // already existed: they keep their uses, and take the new values
	Made     []CodedVoucher  `json:"made"`     // those that got a generated code, in the order of the request; never nil
	Warnings []chart.Problem `json:"warnings"` // about codes that are easy to guess; never nil
}

// AddVouchers adds vouchers to an event, at any time. They work like those in its settings, and use up none of its price
// changes. Nothing is added if one is invalid. A long list takes several log entries, so after an error with OutcomeUnknown a part
// of it may have been added: retry. Errors: *InvalidError, ErrUnknownEvent, ErrTooManyVouchers, *quota.Error, idempotency
// errors, and consensus errors.
func (eng *Engine) AddVouchers(ctx context.Context, r VoucherAddition) (AddedVouchers, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID))
	if err != nil {
		return AddedVouchers{}, err
	}
	added, made, err := vouchers.Add(ctx, ref, r.List, idempotencyKey(ctx, "add vouchers", r.IdempotencyKey), e.events.ReserveVouchers)
	if err != nil {
		return AddedVouchers{}, err
	}
	return AddedVouchers{added, len(r.List) - added, append([]CodedVoucher{}, made...), append([]chart.Problem{}, vouchers.Warnings(r.List)...)}, nil
}

// PreviewVouchers returns the warnings or the error that AddVouchers would, and adds nothing. It does not check quotas.
func (eng *Engine) PreviewVouchers(ctx context.Context, r VoucherAddition) ([]chart.Problem, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(r.EventID))
	if err == nil {
		_, err = vouchers.PreviewAdd(ctx, ref, r.List)
	}
	if err != nil {
		return nil, err
	}
	return vouchers.Warnings(r.List), nil
}

// VoucherWithdrawal withdraws vouchers of an event.
type VoucherWithdrawal struct {
	EventID        string
	Codes          []string // case-insensitive; those that the event lacks are ignored
	IdempotencyKey string   // as in EventSpec
}

// WithdrawVouchers withdraws vouchers, whether they came with the event's settings or from AddVouchers, and returns how many of
// them the event had. No limit prevents that. Holds and bookings keep their discounts. Errors: ErrUnknownEvent, idempotency errors,
// and consensus errors, as for AddVouchers.
func (eng *Engine) WithdrawVouchers(ctx context.Context, r VoucherWithdrawal) (int, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(r.EventID))
	if err != nil {
		return 0, err
	}
	return vouchers.Withdraw(ctx, ref, r.Codes, idempotencyKey(ctx, "withdraw vouchers", r.IdempotencyKey))
}

// Money is an Amount in minor units, such as cents, of a Currency by its ISO 4217 code.
type Money = payment.Money
