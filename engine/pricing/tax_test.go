package pricing_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

func flatPrice(amount int64, currency string, taxes tax.Rates) *pricing.Settings {
	return &pricing.Settings{Prices: map[string]pricing.Money{"": {Amount: amount, Currency: currency}}, Taxes: taxes}
}

func included(p tax.Percent) tax.Rate { return tax.Rate{Percent: p, Included: true} }

func roundedTax(p tax.Percent) tax.Rate { return tax.Rate{Percent: p, Included: true, RoundTax: true} }

// totalAndTaxes returns a bill as "total name@percent=tax …".
func totalAndTaxes(b *pricing.Bill) string {
	text := fmt.Sprint(b.Amount.Amount)
	for _, it := range b.Tax.Rates {
		text += fmt.Sprintf(" %s@%v=%d", it.Name, it.Percent, it.Amount)
	}
	return text
}

func TestTaxIsRoundedPerLine(t *testing.T) {
	withFees := flatPrice(2500, "EUR", tax.Rates{"vat": included(7_0000)})
	standard := &tax.Rates{"vat": included(19_0000)}
	withFees.Fees = map[string]pricing.Fee{
		"service": {Per: pricing.PerTicket, Amount: &pricing.Money{Amount: 150, Currency: "EUR"}, Taxes: standard},
		"order":   {Per: pricing.PerBooking, Amount: &pricing.Money{Amount: 200, Currency: "EUR"}, Taxes: standard},
	}
	discounted := flatPrice(10000, "USD", tax.Rates{"tax": {Percent: 10_0000}})
	discounted.Vouchers = map[string]pricing.Voucher{"CODE": {Percent: 50_00}}
	discounted.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Percent: 10_00}}
	for want, s := range map[string]*pricing.Settings{
		"7500 vat@7=492":                  flatPrice(2500, "EUR", tax.Rates{"vat": included(7_0000)}),
		"16167 sales@8.875=1317":          flatPrice(4950, "USD", tax.Rates{"sales": {Percent: 8_8750}}),
		"8150 vat@7=492 vat@19=104":       withFees,
		"18150 tax@10=1650":               discounted,
		"34494 GST@5=1500 QST@9.975=2994": flatPrice(10000, "CAD", tax.Rates{"GST": {Percent: 5_0000}, "QST": {Percent: 9_9750}}),
		"35400 CGST@9=2700 SGST@9=2700":   flatPrice(11800, "INR", tax.Rates{"CGST": included(9_0000), "SGST": included(9_0000)}),
		"37500 levy@5=1500 vat@20=6000":   flatPrice(12000, "EUR", tax.Rates{"vat": included(20_0000), "levy": {Percent: 5_0000}}),
		"2997 vat@20=498":                 flatPrice(999, "GBP", tax.Rates{"vat": included(20_0000)}), // the net amount is 8.325
		"3318 tax@10=303":                 flatPrice(1005, "JPY", tax.Rates{"tax": {Percent: 10_0000}}),
		"7890 vat@5=390":                  flatPrice(2500, "KWD", tax.Rates{"vat": {Percent: 5_0000}}),
		"300 zero@0=0":                    flatPrice(100, "EUR", tax.Rates{"zero": included(0)}),
	} {
		if got := totalAndTaxes(s.Price(make([]pricing.Place, 3), "CODE")); got != want {
			t.Errorf("three tickets cost %s, want %s", got, want)
		}
	}
}

func TestRoundTaxCountsAHalfAsTax(t *testing.T) {
	for want, s := range map[string]*pricing.Settings{
		"2499 vat@20=417":              flatPrice(2499, "GBP", tax.Rates{"vat": roundedTax(20_0000)}),
		"2498 vat@20=416":              flatPrice(2498, "GBP", tax.Rates{"vat": roundedTax(20_0000)}),
		"75 vat@20=13":                 flatPrice(75, "GBP", tax.Rates{"vat": roundedTax(20_0000)}),
		"24990 vat@20=4170":            flatPrice(24990, "KWD", tax.Rates{"vat": roundedTax(20_0000)}),
		"2499 city@5=104 state@15=313": flatPrice(2499, "GBP", tax.Rates{"city": included(5_0000), "state": roundedTax(15_0000)}),
		"2707 levy@10=208 vat@20=417":  flatPrice(2499, "GBP", tax.Rates{"vat": roundedTax(20_0000), "levy": {Percent: 10_0000}}),
		"2707 levy@10=208 vat@20=416":  flatPrice(2499, "GBP", tax.Rates{"vat": included(20_0000), "levy": {Percent: 10_0000, RoundTax: true}}),
	} {
		if got := totalAndTaxes(s.Price(make([]pricing.Place, 1), "")); got != want {
			t.Errorf("a ticket costs %s, want %s", got, want)
		}
	}
}

// TestTaxAddsUp also checks that a ticket's amount grows strictly with its price, which refunds rely on to find the price again.
func TestTaxAddsUp(t *testing.T) {
	rate := rapid.Custom(func(t *rapid.T) tax.Rate {
		percent := tax.Percent(rapid.IntRange(0, tax.MaxPercent).Draw(t, "percent"))
		return tax.Rate{Percent: percent, Included: rapid.Bool().Draw(t, "included"), RoundTax: rapid.Bool().Draw(t, "round tax")}
	})
	rapid.Check(t, func(t *rapid.T) {
		rates := tax.Rates(rapid.MapOfN(rapid.StringMatching(`[a-h]`), rate, 1, 5).Draw(t, "rates"))
		price := rapid.Int64Range(0, pricing.MaxAmount).Draw(t, "price")
		currency := rapid.SampledFrom([]string{"JPY", "EUR", "KWD", "MGA"}).Draw(t, "currency")
		b := flatPrice(price, currency, rates).Price(make([]pricing.Place, 1), "")
		sum := int64(0)
		listed := b.Tax.Net
		step := payment.Step(currency)
		for _, it := range b.Tax.Rates {
			sum += it.Amount
			if it.Included {
				listed += it.Amount
			}
			if it.Amount < 0 || it.Base != b.Tax.Net || price%step == 0 && it.Amount%step != 0 {
				t.Fatalf("%+v in %+v", it, b.Tax)
			}
		}
		if listed != price || sum != b.Tax.Amount || sum != b.Places[0].TaxAmount || b.Tax.Net+sum != b.Amount.Amount ||
			b.Tax.Gross != b.Amount.Amount || b.Tax.Gross != rates.Set().Gross(price, step) {
			t.Fatalf("%v has %+v", b.Amount, b.Tax)
		}
		if next := flatPrice(price+1, currency, rates).Price(make([]pricing.Place, 1), ""); next.Amount.Amount <= b.Amount.Amount {
			t.Fatalf("%v, and %v with a higher price", b.Amount, next.Amount)
		}
		var read tax.Rates
		if text, _ := json.Marshal(rates); json.Unmarshal(text, &read) != nil || fmt.Sprintf("%#v", read) != fmt.Sprintf("%#v", rates) {
			t.Fatalf("%s is read as %v", text, read)
		}
	})
}

func TestFeesFitTheSale(t *testing.T) {
	s := flatPrice(1000, "EUR", nil)
	cents := func(n int64) *pricing.Money { return &pricing.Money{Amount: n, Currency: "EUR"} }
	s.TicketTypes = map[string]map[string]pricing.Money{"free": {"": *cents(0)}}
	s.Vouchers = map[string]pricing.Voucher{"ALL": {Percent: 100_00}}
	s.Fees = map[string]pricing.Fee{
		"always":  {Per: pricing.PerTicket, Amount: cents(1)},
		"counter": {Per: pricing.PerTicket, Amount: cents(10), Only: pricing.Counter, SkipFree: true},
		"online":  {Per: pricing.PerBooking, Amount: cents(100), Only: pricing.Online, SkipFree: true},
	}
	places := []pricing.Place{{}, {Type: "free"}}
	for _, c := range []struct {
		bill  *pricing.Bill
		total int64
		fees  []string
	}{
		{s.Price(places, ""), 1102, []string{"always", "online"}},
		{s.Price(places, "ALL"), 2, []string{"always"}},
		{s.List().AtCounter(nil).Price(places, ""), 1012, []string{"always", "counter"}},
		{s.List().AtCounter([]string{"always"}).Price(places, ""), 1010, []string{"counter"}},
	} {
		var fees []string
		for _, fee := range c.bill.Fees {
			if !fee.Waived {
				fees = append(fees, fee.Name)
			}
		}
		if c.bill.Amount.Amount != c.total || !slices.Equal(fees, c.fees) || c.bill.Tax != nil {
			t.Errorf("got %+v, want %d with %v", c.bill, c.total, c.fees)
		}
	}
}
