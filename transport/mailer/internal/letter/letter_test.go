package letter

import (
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/engine/venue"
)

func TestEveryLanguageOfThePageHasAllTexts(t *testing.T) {
	files, _ := filepath.Glob("../../../web/static/texts/??.js")
	if len(files) != len(languages) {
		t.Fatalf("the page has %q", files)
	}
	verbs := regexp.MustCompile(`%.`)
	for _, file := range files {
		tag := filepath.Base(file)[:2]
		own := localeOf(&mail.Message{Language: tag}).texts
		if own.Tag != tag || len(strings.Fields(own.Weekdays)) != 7 || len(strings.Fields(own.Months)) != 12 {
			t.Errorf("%s is missing, or some of its days or months", tag)
		}
		for field, value := range reflect.ValueOf(*own).Fields() {
			text := value.String()
			original := reflect.ValueOf(english).FieldByIndex(field.Index).String()
			if text == "" || !slices.Equal(verbs.FindAllString(text, -1), verbs.FindAllString(original, -1)) {
				t.Errorf("%s in %s: %q", field.Name, tag, text)
			}
		}
	}
}

func TestDatesAndMoney(t *testing.T) {
	for _, c := range []struct{ buyer, venue, currency, date, money string }{
		{"", "", "EUR", "Friday, 3 May 2030 at 19:30", "€12,345.67"},
		{"ja", "ko", "KWD", "Friday, 3 May 2030 at 19:30", "KWD 1,234.567"},
		{"en-US", "de", "USD", "Friday, May 3, 2030 at 7:30 PM", "$12,345.67"},
		{"pl", "de", "EUR", "Freitag, 3. Mai 2030, 19:30 Uhr", "12.345,67 €"},
		{"de-CH", "", "CHF", "Freitag, 3. Mai 2030, 19:30 Uhr", "12’345.67 CHF"},
		{"", "ES", "JPY", "viernes, 3 de mayo de 2030, 19:30", "1.234.567 JPY"},
		{"fr", "", "EUR", "vendredi 3 mai 2030 à 19:30", "12 345,67 €"},
		{"ar-EG", "", "EUR", "الجمعة، 3 مايو 2030، الساعة 19:30", "12,345.67 €"},
	} {
		l := localeOf(&mail.Message{Language: c.buyer, Venue: venue.Profile{Language: c.venue}})
		date := l.dateAndTime(time.Date(2030, 5, 3, 19, 30, 0, 0, time.UTC))
		money := l.money(&payment.Money{Amount: 1234567, Currency: c.currency})
		if Line(date) != c.date || Line(money) != c.money {
			t.Errorf("%+v: %q, %q", c, date, money)
		}
	}
}

func TestPlaces(t *testing.T) {
	w := &writer{locale: localeOf(&mail.Message{})}
	for want, ticket := range map[string]mail.Ticket{
		"Section B2 · Row 3 · Seat 4": {Section: "B2", Row: "3", Number: "4"},
		"Stalls · Seat 4":             {Section: "Stalls", Number: "4"},
		"Table 2 · Seat 4":            {Row: "2", RowKind: "table", Number: "4"},
		"Box A · Seat 4":              {Row: "Box A", RowKind: "box", Number: "4"},
		"Standing · Pit":              {Area: "Pit"},
	} {
		if got := Line(w.place(&ticket)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestALargeOrderPointsToItsLink(t *testing.T) {
	night := mail.Event{Tickets: make([]mail.Ticket, 15)}
	l, err := Write(&mail.Message{Kind: mail.Tickets, Orders: []mail.Order{{Events: []mail.Event{night, night}}}}, Site{}, time.Now())
	if err != nil || !strings.Contains(l.Text, fmt.Sprintf(english.MoreTickets, "20", "30")) || strings.Count(l.HTML, `class="ticket `) != 20 {
		t.Error(l, err)
	}
}

func TestTicketsForResaleAreNotCalledCancelled(t *testing.T) {
	m := &mail.Message{Kind: mail.OrderChanged, Orders: []mail.Order{{ForResale: 2, Events: []mail.Event{{}}}}}
	w := &writer{locale: localeOf(m), msg: m}
	if err := w.write(); err != nil || w.Events[0].Status != english.ForResale || w.Button == nil {
		t.Errorf("%+v, %v", w, err)
	}
}

func TestReceiptHasTaxByRate(t *testing.T) {
	var paid, refunded, owed tax.Breakdown
	vat := tax.Rates{"VAT": {Percent: 7_0000, Included: true}}.Set()
	paid.Charge(2500, vat, 1)
	paid.Charge(4950, tax.Rates{"City": {Percent: 8_8755}}.Set(), 1)
	refunded.Charge(2500, vat, 1)
	owed.AddUntaxed(3000) // a move from a ticket without tax to a cheaper one with tax
	owed.Add(&refunded, -1)
	gross := func(b tax.Breakdown) *payment.Money { return &payment.Money{Amount: b.Gross, Currency: "EUR"} }
	o := mail.Order{
		Events: []mail.Event{{Tickets: make([]mail.Ticket, 1)}},
		Amount: gross(paid), Tax: &paid, Refunded: gross(refunded), RefundedTax: &refunded, Owed: gross(owed), OwedTax: &owed,
	}
	tags := regexp.MustCompile(`<[^>]*>|:`)
	check := func(language, want string) {
		t.Helper()
		l, err := Write(&mail.Message{Kind: mail.OrderChanged, Language: language, Orders: []mail.Order{o}}, Site{}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		for _, body := range []string{l.Text, l.HTML} {
			if words := unlimitedLine(tags.ReplaceAllString(body, " ")); !strings.Contains(words, want) {
				t.Errorf("%q is not in %q", want, words)
			}
		}
	}
	check("en", "Paid €78.89 Before tax €72.86 City 8.8755% on €49.50 €4.39 VAT 7% on €23.36 €1.64")
	check("en", "Refund −€25.00 Before tax −€23.36 VAT 7% −€1.64")
	check("en", "−€5.00 Before tax −€6.64 VAT 7% on €23.36 €1.64 "+english.NoInvoice)
	check("de", "City 8,8755 % auf 49,50 € 4,39 €")
	check("es", "City 8,8755 % sobre 49,50 € 4,39 €")
	check("fr", "City 8,8755 % sur 49,50 € 4,39 €")
	check("ar", "City 8.8755% على 49.50 € 4.39 €")

	o.Tax = &tax.Breakdown{Net: paid.Gross, Gross: paid.Gross, Untaxed: paid.Gross}
	o.Refunded = nil
	o.Owed = nil
	check("en", "Paid €78.89 Keep this")
}

func TestOfferSaysThatTypesWereDropped(t *testing.T) {
	for _, dropped := range []bool{false, true} {
		l, err := Write(&mail.Message{Kind: mail.WaitlistOffer, Event: new(mail.Event), TypesDropped: dropped}, Site{}, time.Now())
		if err != nil || strings.Contains(l.Text, english.TypesDropped) != dropped {
			t.Error(l, err)
		}
	}
}

func TestTurnWithoutAHoldSaysWhy(t *testing.T) {
	for reason, why := range map[string]string{
		"": "", "no_seats": english.NoSeats, "too_expensive": english.TooExpensive, "limit": english.OverLimit, "not_on_sale": english.NotOnSale,
	} {
		l, err := Write(&mail.Message{Kind: mail.QueueAdmitted, Event: new(mail.Event), NoHoldReason: reason}, Site{}, time.Now())
		if want := Line(english.Turn+" "+why) + " " + english.TurnChoose + " " + english.TurnInShop; err != nil || !strings.HasPrefix(unlimitedLine(l.Text), want) {
			t.Error(reason, l, err)
		}
	}
}

func TestTurnUnderAGuaranteeSaysWhatIsKept(t *testing.T) {
	l, err := Write(&mail.Message{Kind: mail.QueueAdmitted, Event: new(mail.Event), Guaranteed: 4}, Site{}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if text := unlimitedLine(l.Text); !strings.Contains(text, "We keep 4 for you") || strings.Contains(text, "None are held") {
		t.Error(text)
	}
}
