package engine

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// VoucherUse is an event's voucher with its usage.
type VoucherUse struct {
	Code string `json:"code"`
	Voucher
	Used int `json:"used"` // the holds and bookings that use it now
	// TicketsUsed is the number of their tickets. A ticket is freed when it is cancelled or resold.
	TicketsUsed int `json:"tickets_used"`
}

// MaxVouchers is the maximum number of an event's vouchers, besides those in its settings.
const MaxVouchers = vouchers.Max // 200,000

// ErrTooManyVouchers means that an event would have more than MaxVouchers.
var ErrTooManyVouchers = boxoffice.ErrTooManyVouchers

// VoucherQuery selects a page of an event's vouchers.
type VoucherQuery struct {
	EventID string
	Code    string // only the voucher with this code, case-insensitive; empty: all
	After   string // VoucherPage.Next of the previous page; empty: the first page
	Limit   int    // 1…1000; 0 means 1000, or all that are in the event's settings if these are more
}

// VoucherPage lists the vouchers of the event's settings first, by code, and then the others in the order of their addition.
type VoucherPage struct {
	Items []VoucherUse `json:"items"`
	Next  string       `json:"next,omitempty"` // empty: there are no more
}

// ListVouchers returns a page of an event's vouchers. Errors: *InvalidError, ErrUnknownEvent, read errors.
func (eng *Engine) ListVouchers(ctx context.Context, q VoucherQuery) (VoucherPage, error) {
	return read(ctx, instanceOf(eng), catalog.EventID(q.EventID), func(v txn.View, _ uint32) (page VoucherPage, err error) {
		var list []pricing.CodedVoucher
		if code := pricing.Code(q.Code); q.Code == "" {
			list, page.Next, err = vouchers.Page(v, q.After, cmp.Or(q.Limit, max(1000, len(v.Settings.Vouchers))))
		} else if one, found := vouchers.Find(v, code); found {
			list = append(list, pricing.CodedVoucher{Code: code, Voucher: one})
		}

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
	List           []pricing.CodedVoucher // an unguessable Code is generated for each one that has none
	IdempotencyKey string                 // as in EventSpec; a retry gets the same generated codes
	// AllowGuessable accepts codes that are otherwise rejected with the subcode invalid.Guessable: those under 4 characters, those under
	// 8 for a single use or for 50 % or more, and those with such a value or a limit that follow from another code by counting.
	AllowGuessable bool
}

func (r *VoucherAddition) list() vouchers.List {
	return vouchers.List{Items: r.List, AllowGuessable: r.AllowGuessable}
}

// AddedVouchers is the result of AddVouchers.
type AddedVouchers struct {
	Added    int                    `json:"added"`    // how many are new
	Changed  int                    `json:"changed"`  // already existed: they keep their uses, and take the new values
	Made     []pricing.CodedVoucher `json:"made"`     // those that got a generated code, in the order of the request; never nil
	Warnings []chart.Problem        `json:"warnings"` // about amounts that are rounded; never nil
}

// AddVouchers adds vouchers to an event, at any time. They work like those in the event's settings, but do not count toward the
// limit on changes of prices. Nothing is added if one is invalid. A long list takes several log entries, so after an error with
// OutcomeUnknown a part of it may have been added: retry. Errors: *InvalidError, ErrUnknownEvent, ErrTooManyVouchers,
// *quota.Error, idempotency errors, and consensus errors.
func (eng *Engine) AddVouchers(ctx context.Context, r VoucherAddition) (AddedVouchers, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID))
	if err != nil {
		return AddedVouchers{}, err
	}
	added, made, err := vouchers.Add(ctx, ref, r.list(), idempotencyKey(ctx, "add vouchers", r.IdempotencyKey), e.events.ReserveVouchers)
	if err != nil {
		return AddedVouchers{}, err
	}
	return AddedVouchers{
		Added:    added,
		Changed:  len(r.List) - added,
		Made:     append([]pricing.CodedVoucher{}, made...),
		Warnings: append([]chart.Problem{}, vouchers.Warnings(r.List)...),
	}, nil
}

// PreviewVouchers returns the warnings or the error that AddVouchers would, and adds nothing. It does not check quotas.
func (eng *Engine) PreviewVouchers(ctx context.Context, r VoucherAddition) ([]chart.Problem, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(r.EventID))
	if err == nil {
		ctx, ref, err = txn.ForPreview(ctx, ref)
	}
	if err == nil {
		_, err = vouchers.PreviewAdd(ctx, ref, r.list())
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

// WithdrawVouchers withdraws vouchers of the event's settings or of AddVouchers, regardless of any limit, and returns how many of
// them the event had. Holds and bookings keep their discounts. Errors: ErrUnknownEvent, idempotency errors, and consensus errors,
// as for AddVouchers.
func (eng *Engine) WithdrawVouchers(ctx context.Context, r VoucherWithdrawal) (int, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(r.EventID))
	if err != nil {
		return 0, err
	}
	return vouchers.Withdraw(ctx, ref, r.Codes, idempotencyKey(ctx, "withdraw vouchers", r.IdempotencyKey))
}
