package cli

import (
	"slices"
	"strings"
	"testing"
)

// TestPricesAsPeopleWriteThem: clear prices are accepted, and whole numbers are minor units. An ambiguous price is an error
// that shows the right form.
func TestPricesAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"premium=12000EUR": "120.00 EUR", "a=b=1JPY": "1 JPY", "free=0EUR": "0.00 EUR", "x=1eur": "0.01 EUR",
		"Stalls=25.00 EUR": "25.00 EUR", "x=25.00EUR": "25.00 EUR", "x=25,00 €": "25.00 EUR", "x=€25.00": "25.00 EUR", "x=EUR 25.5": "25.50 EUR",
		"x= 25,00\u00a0€": "25.00 EUR", "x=£12.50": "12.50 GBP", "x=4.500 KWD": "4.500 KWD", "x=2500 JPY": "2500 JPY", "x=JPY2500": "2500 JPY",
		"x=1.234,50 EUR": "1234.50 EUR", "x=12 500 Ft": "12500.00 HUF", "x=₩55,000": "55000 KRW", "x=KD 12.500": "12.500 KWD",
		"x=1.5EUR": "1.50 EUR", "x=1234567890123456EUR": "12345678901234.56 EUR",
	} {
		category, got, err := ParsePrice(text)
		if err != nil || got.String() != want || category != text[:strings.LastIndex(text, "=")] {
			t.Errorf("%s: %q, %v, %v", text, category, got, err)
		}
	}
	for text, says := range map[string]string{
		"": "Stalls=25.00 EUR", "premium": "Stalls=25.00 EUR", "=1EUR": "Stalls=25.00 EUR", "x=EUR": "25.00EUR", "x=1": "25.00EUR", "x=": "25.00EUR",
		"x=-1EUR": "25.00EUR", "x=1EURO": "25.00EUR", "x=99999999999999999999EUR": "more than", "x=PRICE": "25.00EUR", "x=$25.00": "25.00EUR",
		"x=25 EUR": "25.00EUR", "x=€25": "25.00EUR", "x=1.500 EUR": "2500.00 EUR", "x=1.500 JPY": "2500 JPY", "x=1,500 KWD": "1.500KWD", "x=¥120": "25.00EUR", "x=₩88.50": "decimals",
		"x=2EUR5": "25.00EUR", "x=E25UR": "25.00EUR",
	} {
		if _, got, err := ParsePrice(text); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q was taken for %v; %v, want %q", text, got, err, says)
		}
	}
}

// A comma may separate prices, or be a decimal comma.
func TestPricesWithDecimalCommas(t *testing.T) {
	got := SplitPrices([]string{"Stalls=25,00 €,Pit, left=3,5EUR,vip=1EUR", "Box=€40,00"})
	if want := []string{"Stalls=25,00 €", "Pit, left=3,5EUR", "vip=1EUR", "Box=€40,00"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestDoubtfulPrices: whole numbers are minor units, and a user who forgets that gets a warning before anybody buys.
func TestDoubtfulPrices(t *testing.T) {
	for text, says := range map[string]string{
		"PG 1=45EUR": `PG 1 costs 0.45 EUR, as whole numbers are minor units; 45.00 EUR would be --price "PG 1=45.00 EUR"`,
		"x=99eur":    "0.99 EUR", "x=999KWD": "0.999 KWD",
		"x=100EUR": "", "x=0EUR": "", "x=0.45EUR": "", "x=0,45 €": "", "x=1JPY": "", "x=": "",
	} {
		if got := DoubtfulPrice(text); !strings.Contains(got, says) || (got == "") != (says == "") {
			t.Errorf("%s: %q, want %q", text, got, says)
		}
	}
}

func TestPricesInTheEventsCurrency(t *testing.T) {
	for _, c := range [][3]string{
		{"CNY", "a=¥88.50,b=20.00", "a=88.50 CNY|b=20.00 CNY"}, {"EGP", "a=£5.00", "a=5.00 EGP"}, {"JPY", "a=¥55,000,b=¥5", "a=55000 JPY|b=5 JPY"},
		{"GBP", "a=2500£,b=2500GBP,c=25", "a=2500£|b=2500GBP|c=25"}, {"JPY", "a=¥88.50", "a=¥88.50"}, {"", "a=¥88", "a=¥88"},
	} {
		if got := strings.Join(InCurrency(func() string { return c[0] }).Prices([]string{c[1]}), "|"); got != c[2] {
			t.Errorf("%q: %s", c, got)
		}
	}
}
