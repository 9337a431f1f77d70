package mailer

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/internal/fakestripe"
)

// The files named engine_* read the mail of a real engine, as an SMTP server receives it.

// inn sells nights from 1 May 2099 for 100.00 EUR, through a fake Stripe or for cash.
type inn struct {
	*testing.T
	e      *engine.Engine
	office *boxoffice.Office
	clock  *enginetest.Clock
	stripe *fakestripe.Server
	smtp   *testServer
	nights []string
	read   int // how many messages the test has had
}

func openInn(t *testing.T, nights int, changes ...func(*engine.EventSpec)) *inn {
	t.Parallel()
	n := &inn{T: t, clock: enginetest.NewRunningClock(), stripe: fakestripe.New(fakestripe.Config{}), smtp: new(testServer)}
	api := httptest.NewServer(n.stripe)
	t.Cleanup(api.Close)
	t.Cleanup(n.stripe.Close)
	provider := must(stripe.New(stripe.Config{APIKey: "sk_live_1", Rate: 10_000, BaseURL: api.URL, HTTPClient: api.Client()}))
	sender := must(New(n.smtp.start(t)))
	t.Cleanup(sender.Close)
	n.e = enginetest.Open(t, enginetest.WithClock(n.clock), func(c *engine.Config) {
		c.Groups = 1
		c.Mail = sender
		c.Payments = map[string]payment.Provider{"stripe": provider, "cash": payment.NewCounter("cash")}
	})
	n.office = boxoffice.Of(n.e)
	for i := range nights {
		n.nights = append(n.nights, enginetest.Hall(t, n.e, func(s *engine.EventSpec) {
			s.Name = "Inn"
			s.AllowGuessable = true
			s.Series = "inn"
			s.EventDate = fmt.Sprintf("2099-05-%02d", 1+i)
			s.ShowTime = ""
			s.MailTo = eventspec.MailToEveryone
			s.Prices["seated"] = *euros(100_00)
			for _, change := range changes {
				change(s)
			}
		}))
	}
	return n
}

func withFeeAndTax(s *engine.EventSpec) {
	s.Fees = map[string]engine.Fee{"service": {Per: engine.PerBooking, Amount: euros(3_00)}}
	s.Taxes = tax.Rates{"VAT": {Percent: 10_0000, Included: true}}
}

// stay claims a room from one day of May through another.
func (n *inn) stay(first, last int) engine.HoldRequest {
	return engine.HoldRequest{EventID: n.may(first), Through: n.may(last), SeatIDs: []string{"A-1"}, HolderID: "ada"}
}

// night claims rooms on one day of May.
func (n *inn) night(day int, rooms ...string) engine.HoldRequest {
	return engine.HoldRequest{EventID: n.may(day), SeatIDs: rooms, HolderID: "ada"}
}

func (n *inn) may(day int) string { return n.nights[day-1] }

const visa = "pm_card_visa"

// payment pays for a hold with "cash", or with a test card of Stripe.
func (n *inn) payment(h engine.Hold, means string) engine.BookRequest {
	r := engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "cash"}
	r.Email = "ada@buyer.example"
	if means != "cash" {
		r.PaymentMethod = "stripe"
		r.PaymentOptions = json.RawMessage(`{"method":"stripe","payment_method":"` + means + `"}`)
	}
	return r
}

// sell returns the id of a new booking, and its first message.
func (n *inn) sell(claim engine.HoldRequest, means string) (string, *parsed) {
	n.Helper()
	b := must(n.e.Book(n.Context(), n.payment(must(n.e.Hold(n.Context(), claim)), means)))
	return b.BookingID, n.next("Your tickets")
}

// move changes a booking, and takes any difference in cash.
func (n *inn) move(id string, r engine.MoveRequest) *parsed {
	n.Helper()
	r.BookingID = id
	r.PaymentMethod = "cash"
	must(n.e.MoveBooking(n.Context(), r))
	return n.next("Your booking has changed")
}

func (n *inn) cancel(id string, r engine.CancelRequest) {
	r.BookingID = id
	must(n.e.CancelBooking(n.Context(), r))
}

func (n *inn) payOut(id string) {
	must(n.office.PayOut(n.Context(), boxoffice.PayoutRequest{BookingID: id, By: "clerk"}))
}

// unread returns the messages since the last call, once the engine has nothing left to do.
func (n *inn) unread() (all []*parsed) {
	enginetest.Drain(n, n.e)
	for _, e := range n.smtp.seen().received[n.read:] {
		all = append(all, parse(e.data))
	}
	n.read += len(all)
	return all
}

func (n *inn) wantNoMail() {
	n.Helper()
	for _, p := range n.unread() {
		n.Errorf("a needless message:\n%s", p.text)
	}
}

// next returns the only new message, and checks its title and that its amounts add up.
func (n *inn) next(title string) *parsed {
	n.Helper()
	all := n.unread()
	if len(all) != 1 || !strings.HasPrefix(all[0].subject, title) {
		var texts []string
		for _, p := range all {
			texts = append(texts, p.text)
		}
		n.Fatalf("%d messages, want one with the title %q:\n%s", len(all), title, strings.Join(texts, "\n"))
	}
	all[0].wantSums(n.T)
	return all[0]
}

// amountPattern matches an amount below 1,000 euros in any of the languages.
var amountPattern = regexp.MustCompile(`−?(?:€\d+\.\d\d|\d+[.,]\d\d\x{a0}€)`)

func centsIn(text string) (all []int) {
	for _, amount := range amountPattern.FindAllString(text, -1) {
		all = append(all, must(strconv.Atoi(strings.NewReplacer("−", "-", "€", "", ".", "", ",", "", "\u00a0", "").Replace(amount))))
	}
	return all
}

// receiptRow is a line of a receipt that ends with an amount. Those of a breakdown are indented.
var receiptRow = regexp.MustCompile(`(?m)^(  )?.*: (` + amountPattern.String() + `)\r?$`)

// ticketPrice is the line of a ticket that ends with its price.
var ticketPrice = regexp.MustCompile(`(?m)^  .* · \x{2068}?(` + amountPattern.String() + `)\x{2069}?\r?$`)

// wantSums checks that the prices of the tickets, each list of the receipt and each breakdown of tax add up, in the text and in the HTML.
func (p *parsed) wantSums(t *testing.T) {
	t.Helper()
	if !slices.Equal(centsIn(p.text), centsIn(p.html)) {
		t.Errorf("the text has the amounts %v, and the HTML %v", centsIn(p.text), centsIn(p.html))
	}
	wantSum := func(parts []int, total int) {
		t.Helper()
		rest := total
		for _, part := range parts {
			rest -= part
		}
		if len(parts) > 0 && rest != 0 {
			t.Errorf("%v do not add up to %d:\n%s", parts, total, p.text)
		}
	}
	var lists [][]int
	for paragraph := range strings.SplitSeq(p.text, "\r\n\r\n") {
		var list []int
		breakdowns := map[int][]int{}
		for _, row := range receiptRow.FindAllStringSubmatch(paragraph, -1) {
			if row[1] == "" {
				list = append(list, centsIn(row[2])...)
			} else {
				breakdowns[len(list)-1] = append(breakdowns[len(list)-1], centsIn(row[2])...)
			}
		}
		for i, parts := range breakdowns {
			wantSum(parts, list[i])
		}
		if len(list) > 0 {
			wantSum(list[:len(list)-1], list[len(list)-1])
			lists = append(lists, list)
		}
	}
	if len(lists) == 0 {
		return
	}

	// All lists have one total. The tickets have the first row, unless the only list is of payments and refunds.
	last := lists[len(lists)-1]
	total := last[len(last)-1]
	wantSum(lists[0][len(lists[0])-1:], total)
	forTickets := lists[0][0]
	if len(lists) == 1 && slices.Min(last) < 0 {
		forTickets = total
	}
	var prices []int
	for _, line := range ticketPrice.FindAllStringSubmatch(p.text, -1) {
		prices = append(prices, centsIn(line[1])...)
	}
	wantSum(prices, forTickets)
}

// wantReceipt checks the rows of a message's receipt, without the breakdowns of tax.
func (n *inn) wantReceipt(p *parsed, want string) {
	n.Helper()
	var rows []string
	for _, row := range receiptRow.FindAllStringSubmatch(p.text, -1) {
		if row[1] == "" {
			rows = append(rows, strings.TrimSpace(row[0]))
		}
	}
	if got := strings.Join(rows, ", "); got != want {
		n.Errorf("the receipt is\n%s, want\n%s", got, want)
	}
}

func (n *inn) wantNone(p *parsed, phrases ...string) {
	n.Helper()
	for _, phrase := range phrases {
		if strings.Contains(p.text+p.html, phrase) {
			n.Errorf("%q is in:\n%s", phrase, p.text)
		}
	}
}
