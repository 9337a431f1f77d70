package api

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/transport/internal/boxoffice/codelist"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) voucherRoutes() []Route {
	const path = "/v1/events/{event_id}/vouchers"
	return []Route{
		// A voucher's code is worth money, so it takes more than the permission to read.
		dispatch.Define("GET", path, access.Run, scope.Event, readVoucherQuery, a.listVouchers, dispatch.AsIs).Costly(),
		dispatch.Define("POST", path, access.Make, scope.Event, a.readNewVouchers, a.addVouchers, dispatch.OK).Long(),
		dispatch.Define("POST", path+"/withdraw", access.Make, scope.Event, readOldVouchers, a.withdrawVouchers, dispatch.OK).Long(),
		dispatch.Define("DELETE", path+"/{code}", access.Make, scope.Event, readVoucherCode, a.withdrawVoucher, dispatch.NoContent),
	}
}

func readVoucherQuery(c *Request) listRequest[engine.VoucherQuery] {
	r := listRequest[engine.VoucherQuery]{engine.VoucherQuery{EventID: c.Path("event_id"), Code: c.Query().Text("code")}, response.TypeJSON}
	if c.Query().Has("format") { // this route ignores the Accept header
		r.media = c.Format(response.TypeJSON, response.TypeCSV)
	}
	r.query.After, r.query.Limit = readPaging(c, r.media)
	return r
}

func (a *API) listVouchers(ctx context.Context, r listRequest[engine.VoucherQuery]) (Response, error) {
	if r.media == response.TypeJSON {
		page, err := a.Engine.ListVouchers(ctx, r.query)
		return dispatch.OK(page), err
	}
	return downloadCodes(a, "vouchers", r.query.EventID, codelist.NewVoucherWriter, func(after string) ([]engine.VoucherUse, string, error) {
		r.query.After = after
		page, err := a.Engine.ListVouchers(ctx, r.query)
		return page.Items, page.Next, err
	}), nil
}

type voucherList = codeListUpload[pricing.CodedVoucher]

type newVouchers struct {
	voucherList
	request   engine.VoucherAddition
	dryRun    bool
	unchecked bool // the dry run only reads the list, which may still lack its discounts
}

// readNewVouchers takes defaults for missing cells from the query.
func (a *API) readNewVouchers(c *Request) newVouchers {
	q := c.Query()
	dryRun, unchecked := q.Flag("dry_run"), q.Flag("unchecked")
	allowGuessable := q.Flag("allow_guessable")
	if unchecked && !dryRun {
		q.Refuse("unchecked", "needs dry_run=true")
	}
	if dryRun {
		c.SkipAudit() // a user sends many dry runs while mapping the columns
	}

	// This lookup runs before the route's scope check, so it checks the scope itself.
	currency := func() string {
		var event engine.Event
		err := scope.CheckEvents(c.Caller.Identity, c.Path("event_id"))
		if err == nil {
			event, err = a.Backend.Event(c.Context(), c.Path("event_id"))
		}
		c.Reject(err)
		return event.Currency()
	}
	defaults := codelist.VoucherDefaults{
		Percent: q.Text("percent"), Amount: q.Text("amount"), Currency: q.Text("currency"), Uses: q.Text("uses"), Decimal: readDecimalMark(c),
		ValidUntil: q.Text("valid_until"), Tickets: q.Text("tickets"), TicketsPerUse: q.Text("tickets_per_use"), Scope: q.Text("scope"), Dates: readDateOrder(c),
	}
	list := readCodeList(c, codelist.Vouchers(defaults, currency))
	addition := engine.VoucherAddition{EventID: list.EventID, List: list.Items, IdempotencyKey: list.Key, AllowGuessable: allowGuessable}
	return newVouchers{voucherList: list, request: addition, dryRun: dryRun, unchecked: unchecked}
}

type oldVouchers struct {
	voucherList
	request engine.VoucherWithdrawal
}

func readOldVouchers(c *Request) oldVouchers {
	list := readCodeList(c, codelist.VoucherCodes())
	codes := make([]string, len(list.Items))
	for i := range codes {
		codes[i] = list.Items[i].Code
	}
	return oldVouchers{list, engine.VoucherWithdrawal{EventID: list.EventID, Codes: codes, IdempotencyKey: list.Key}}
}

type addedVouchers struct {
	engine.AddedVouchers
	codelist.Reading

	// Only a dry run sets these.
	Read            int                    `json:"read,omitempty"`
	WithoutDiscount int                    `json:"without_discount,omitempty"`
	Preview         []pricing.CodedVoucher `json:"preview,omitempty"`
}

const maxPreview = 5

func (a *API) addVouchers(ctx context.Context, r newVouchers) (addedVouchers, error) {
	if r.dryRun {
		return a.previewVouchers(ctx, r)
	}
	got, err := a.Engine.AddVouchers(ctx, r.request)
	got.Warnings = append(got.Warnings, r.Warnings...)
	return addedVouchers{AddedVouchers: got, Reading: r.Reading}, r.Explain(err)
}

func (a *API) previewVouchers(ctx context.Context, r newVouchers) (out addedVouchers, err error) {
	if r.unchecked {
		_, err = a.Backend.Event(ctx, r.EventID) // only checks that the event exists
	} else {
		out.Warnings, err = a.Engine.PreviewVouchers(ctx, r.request)
	}
	out.Warnings = response.NeverNull(append(out.Warnings, r.Warnings...))
	out.Made = []pricing.CodedVoucher{} // the vouchers with generated codes, of which a dry run has none
	out.Reading = r.Reading
	out.Read = len(r.Items)
	out.Preview = r.Items[:min(len(r.Items), maxPreview)]
	for i := range r.Items {
		if r.Items[i].Amount == nil && r.Items[i].Percent == 0 {
			out.WithoutDiscount++
		}
	}
	return out, r.Explain(err)
}

type withdrawn struct {
	Withdrawn int             `json:"withdrawn"`
	Unknown   int             `json:"unknown"`
	Warnings  []chart.Problem `json:"warnings,omitempty"`
}

func (a *API) withdrawVouchers(ctx context.Context, r oldVouchers) (withdrawn, error) {
	n, err := a.Engine.WithdrawVouchers(ctx, r.request)
	return withdrawn{n, len(r.request.Codes) - n, r.Warnings}, err
}

func readVoucherCode(c *Request) engine.VoucherWithdrawal {
	return engine.VoucherWithdrawal{EventID: c.Path("event_id"), Codes: []string{c.Path("code")}, IdempotencyKey: c.IdempotencyKey()}
}

func (a *API) withdrawVoucher(ctx context.Context, r engine.VoucherWithdrawal) (dispatch.None, error) {
	n, err := a.Engine.WithdrawVouchers(ctx, r)
	if err == nil && n == 0 {
		err = engine.ErrUnknownVoucher
	}
	return dispatch.None{}, err
}
