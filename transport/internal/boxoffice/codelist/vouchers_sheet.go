package codelist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/request"
)

// The fields of a list, after colCode.
const (
	colPercent = iota + 1
	colAmount
	colCurrency
	colUses
	colValidUntil
	colTickets
	colTicketsPerUse
	colScope
)

// exportedColumns lists the columns that are in the export of every release.
var exportedColumns = voucherHeader[:6]

var voucherLayout = &spreadsheet.Layout{
	Fields: []spreadsheet.Field{
		colCode:     {Name: "code", EvenEmpty: true, Words: "voucher, voucher code, promo code, discount code, coupon, coupon code, Gutschein, Gutscheincode, Rabattcode, code promo, código, cupón"},
		colPercent:  {Name: "percent", Weak: "discount percentage, discount pct", Words: "percentage, percent off, discount percent, Prozent, pourcentage, porcentaje"},
		colAmount:   {Name: "amount", Money: true, Weak: "voucher amount, coupon amount, gift amount", Words: "amount off, discount amount, Betrag, montant, importe"},
		colCurrency: {Name: "currency", Weak: "currency code", Words: "Währung, devise, moneda"},
		colUses:     {Name: "uses", Weak: "max usages, max usage", Words: "max uses, maximum usages, max allowed uses, usage limit, max redemptions, Einlösungen, utilisations, usos"},
		colValidUntil: {Name: "valid_until", Weak: "expires on, valid till, ends at",
			Words: "until, valid to, expires, expires at, expiry, expiry date, expiration date, end date, gültig bis, Ablaufdatum, valable jusqu'au, válido hasta"},
		colTickets:       {Name: "tickets", Words: "max tickets, ticket limit"},
		colTicketsPerUse: {Name: "tickets_per_use", Words: "tickets per order, max tickets per order"},
		colScope:         {Name: "scope"},
	},
	IsHeader: hasCode,
	Keys:     []int{colCode},
	// Usher's own export has two more columns.
	Presets: []spreadsheet.Preset{{When: exportedColumns, Columns: map[string]string{"used": spreadsheet.Ignore, "tickets_used": spreadsheet.Ignore}}},
	Risks: append([]spreadsheet.Risk{{
		Header: regexp.MustCompile(`\b(discount|value|price|off|type|mode|min\w*|max\w*|limit|uses?|usages?|quantity|tickets?|seats?|products?|category|quota|remise|valeur|descuento|valor)\b|` +
			`rabatt|wert|preis|produkt|kategorie|anzahl`),
		Matters: spreadsheet.Filled, Could: "change what a voucher is good for", Fields: "percent, amount, uses, tickets or tickets_per_use",
	}, {
		Header:  regexp.MustCompile(`\b(balance|remaining|remainder|left|spent|unused|rest|solde|restant|saldo|restante)\b|guthaben|restbetrag|verbleibend|verbraucht`),
		Matters: func(string, string) bool { return true }, // even 0 matters: the voucher is used up
		Could:   "say how much of a voucher is left", Fields: "amount or uses",
	}}, commonRisks...),
}

type voucherReader struct {
	*spreadsheet.Sheet
	defaults   VoucherDefaults
	amounts    spreadsheet.Amounts
	dates      *spreadsheet.Dates
	currencies spreadsheet.Currencies // for all lines
}

// newVoucherReader scans all lines once, to learn how the file writes amounts and dates.
func newVoucherReader(s *spreadsheet.Sheet, d VoucherDefaults, currency func() string) *voucherReader {
	r := &voucherReader{Sheet: s, defaults: d, dates: s.Dates(d.Dates), amounts: spreadsheet.Amounts{Decimal: d.Decimal}, currencies: spreadsheet.Currencies{Chosen: d.Currency}}
	if s.Has(colAmount) {
		r.currencies.Header = s.Currency(s.At(colAmount))
	}
	if s.Has(colAmount) || d.Amount != "" {
		r.currencies.Event = currency()
	}

	// In Usher's own export an empty "uses" cell means no limit, so the default must not be applied to it.
	lacksColumn := func(header string) bool { return !slices.Contains(s.Header.Cells, header) }
	isExport := d.Uses != "" && !slices.ContainsFunc(exportedColumns, lacksColumn)
	var unlimited spreadsheet.Repeated
	for row := range s.Lines() {
		if isExport && s.Text(row, colUses) == "" {
			r.defaults.Uses = ""
			unlimited.Add(row.Number, "uses is empty, which in Usher's export means no limit, so the default of "+spreadsheet.Quote(d.Uses)+" was not applied")
		}
		r.amounts.Learn(row, s.At(colAmount), r.currenciesOf(row))
		r.dates.Learn(s.Text(row, colValidUntil))
	}
	s.Report(unlimited)
	return r
}

func (r *voucherReader) currenciesOf(row spreadsheet.Row) spreadsheet.Currencies {
	c := r.currencies
	c.Line = r.Text(row, colCurrency)
	return c
}

func (r *voucherReader) finish() spreadsheet.Guessed {
	r.Report(r.amounts.Notes()...)
	return spreadsheet.Guesses(&r.amounts, r.dates)
}

func (r *voucherReader) line(code string, row spreadsheet.Row) (v pricing.CodedVoucher, err error) {
	v.Code = code
	v.Scope = strings.ToLower(cmp.Or(r.Text(row, colScope), r.defaults.Scope))

	for _, limit := range []struct {
		field, maximum int
		fallback       string
		to             *int
	}{
		{colUses, request.MaxUses, r.defaults.Uses, &v.Uses},
		{colTickets, request.MaxUses, r.defaults.Tickets, &v.Tickets},
		{colTicketsPerUse, engine.MaxSeatsPerHold, r.defaults.TicketsPerUse, &v.TicketsPerUse},
	} {
		*limit.to, err = parseCount(voucherLayout.Fields[limit.field].Name, cmp.Or(r.Text(row, limit.field), limit.fallback), limit.maximum)
		if err != nil {
			return v, err
		}
	}
	v.ValidUntil, err = r.validUntil(row)
	if err != nil {
		return v, err
	}
	err = r.discount(row, &v.Voucher)
	return v, err
}

// venueZone is a placeholder for the event's time zone, which only the engine knows. No real zone has an offset of one second.
var venueZone = time.FixedZone("venue", 1)

func (r *voucherReader) validUntil(row spreadsheet.Row) (string, error) {
	text := r.Text(row, colValidUntil)
	if text == "" {
		return r.defaults.ValidUntil, nil
	}

	// Choose the format that is exactly as precise as the cell. If the cell names no zone, the engine applies the venue's.
	switch t, err := r.dates.Read(text, venueZone); {
	case errors.Is(err, spreadsheet.ErrOtherZone): // an abbreviation such as CET, which the engine checks against the venue's zone
		return t.Format(time.DateTime + " MST"), nil
	case err != nil:
		return "", err
	case t.Location() != venueZone:
		return t.Format(time.RFC3339), nil
	case t.Second() != 0:
		return t.Format(time.DateTime), nil
	case t.Hour()+t.Minute() != 0 || strings.Contains(text, ":"):
		return t.Format("2006-01-02 15:04"), nil
	default:
		return t.Format(time.DateOnly), nil
	}
}

func (r *voucherReader) discount(row spreadsheet.Row, v *engine.Voucher) (err error) {
	percent, amount := r.Text(row, colPercent), r.Text(row, colAmount)
	hasOwnDiscount := percent != "" || amount != ""
	if !hasOwnDiscount {
		percent = r.defaults.Percent
	} else if n, err := strconv.ParseFloat(percent, 64); err == nil && row.Type(r.At(colPercent)).Unit == "%" {
		// A workbook stores a cell that shows 10% as 0.1.
		percent = strconv.FormatFloat(n*100, 'g', 12, 64) + "%"
	}
	if percent != "" {
		v.Percent, err = parsePercent(percent)
		if err != nil {
			return err
		}
	}

	var m engine.Money
	switch {
	case amount != "":
		m, err = r.amounts.Read(row, r.At(colAmount), r.currenciesOf(row))
	case !hasOwnDiscount && r.defaults.Amount != "":
		m, err = spreadsheet.ParseAmount(r.defaults.Amount, r.currenciesOf(row))
	default:
		return nil
	}
	if eventCurrency := r.currencies.Event; err == nil && eventCurrency != "" && m.Currency != eventCurrency {
		return fmt.Errorf("the amount is %v, but the event's currency is %s", m, eventCurrency)
	}
	v.Amount = &m
	return err
}

func parsePercent(text string) (pricing.Percent, error) {
	plain, _ := spreadsheet.PlainNumber(strings.Replace(text, ",", ".", 1))
	number, hasPercentSign := strings.CutSuffix(plain, "%")
	p, err := pricing.ParsePercent(strings.TrimSpace(number))
	if err != nil {
		return 0, fmt.Errorf("percent: %w", err)
	}
	if p <= 1_00 && !hasPercentSign { // up to 1%: a spreadsheet may save a cell that shows 10% as 0.1
		return 0, fmt.Errorf("percent is %s, which is ambiguous: write 10 for a tenth of the price, or add %%", spreadsheet.Quote(text))
	}
	return p, nil
}
