package features

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/till"
)

// bookingViews are compared whenever a booking has changed. The tag slow adds the exports.
var bookingViews = map[string]func(*office, *sale){
	"ledger: adds up":                              (*office).compareLedger,
	"ledger: its nights add up":                    (*office).compareNights,
	"ledger: a night's chargeback fits its money":  (*office).compareChargebacks,
	"ledger: for_resale is a part of net":          (*office).compareForResale,
	"tickets: have the money and tax that is left": (*office).compareTickets,
	"report: tickets + fees + kept = net":          (*office).compareFees,
	"report: has the ledger of each night":         (*office).compareShares,
	"till: has the money and tax of the ledger":    (*office).compareTills,
	"ledger: a refunded surcharge leaves no tax":   (*office).compareSurcharges,
	"ledger: its balance explains the net":         (*office).compareBalance,
	"stay: has the nights of its tickets":          (*office).compareStay,
	"feed: has the booking":                        (*office).compareFeed,
	"mail: has the money and tax of the booking":   (*office).compareMail,
}

func asJSON(v any) string { return string(must(json.Marshal(v))) }

func moneyAsJSON(b engine.Booking) string {
	return asJSON([]any{b.Status, b.Amount, b.Tax, b.Refunded, b.Owed, b.Ledger, b.Disputes, b.Tickets})
}

func (o *office) compareBookings() {
	o.feed.follow(o.e)
	for _, s := range o.sales {
		if text := moneyAsJSON(s.now); text != s.compared {
			s.compared = text
			for kind, comparison := range bookingViews {
				o.compare(kind, func() { comparison(o, s) }, s)
			}
		}
	}
}

// eventIDs returns the ids of a booking's events, including those that have ended.
func (s *sale) eventIDs() []string {
	ids := []string{s.now.EventID}
	for _, it := range s.now.Items {
		if it.EventID != s.now.EventID {
			ids = append(ids, it.EventID)
		}
	}
	return ids
}

// shareOf returns a booking with only one night's tickets and money.
func shareOf(b *engine.Booking, eventID string) *engine.Booking {
	return &engine.Booking{BookingID: b.BookingID + " on " + day(eventID), Tickets: ticketsOn(eventID, b.Tickets), Ledger: ledgerOf(b).OfEvent(eventID)}
}

// sumEntries returns what the entries of some types add to a ledger's net.
func sumEntries(l *ledger.Ledger, types ...ledger.Type) (sum cost) {
	for _, e := range l.Entries {
		if slices.Contains(types, e.Type) {
			sum = sum.plus(netOf(e))
		}
	}
	return sum
}

func priceOfTickets(tickets []engine.Ticket) (sum cost) {
	for _, t := range tickets {
		sum = sum.plus(costOf(t.Tax, cents(t.Price)))
	}
	return sum
}

func (o *office) compareLedger(s *sale) {
	l := ledgerOf(&s.now)
	b := &s.now
	flowsOf(b)
	agree("the booking's amount", costOf(b.Tax, cents(b.Amount)),
		"the ledger's payments", sumEntries(l, ledger.Payment, ledger.TaxAdjustment, ledger.TransferIn, ledger.TransferOut))
	agree("the booking's owed", cents(b.Owed), "the ledger's", l.Owed)
	agree("what is transferred", l.Transferred, "nothing", 0)
}

func (o *office) compareNights(s *sale) {
	var net cost
	var forResale int64
	for _, id := range s.eventIDs() {
		share := shareOf(&s.now, id)
		net = net.plus(flowsOf(share).net)
		forResale += share.Ledger.ForResale
	}
	agree("the net of the nights", net, "of the booking", flowsOf(&s.now).net)
	agree("for resale on the nights", forResale, "in the booking", ledgerOf(&s.now).ForResale)
}

func (o *office) compareChargebacks(s *sale) {
	for _, id := range s.eventIDs() {
		l := ledgerOf(&s.now).OfEvent(id)
		need(l.ChargedBack <= l.Paid+l.Transferred, "%s was paid %d, and has %d charged back", day(id), l.Paid+l.Transferred, l.ChargedBack)
	}
}

func (o *office) compareForResale(s *sale) {
	// A chargeback may take more than its payment has left. That lowers the net, but is not set off against other payments' refunds.
	ofPayments := make(map[string]int64)
	for _, e := range ledgerOf(&s.now).Entries {
		if e.Type != ledger.TransferIn && e.Type != ledger.TransferOut {
			ofPayments[e.PaymentID] += netOf(e).gross
		}
	}
	var excess int64
	for _, net := range ofPayments {
		excess += max(-net, 0)
	}
	check := func(of string, l *ledger.Ledger) {
		need(l.ForResale <= max(l.Net+excess, 0), "%s has a net of %d, and %d for resale", of, l.Net, l.ForResale)
	}
	check("the booking", ledgerOf(&s.now))
	for _, id := range s.eventIDs() {
		check(day(id), ledgerOf(&s.now).OfEvent(id))
	}
}

// compareTickets checks what is left of each night's money beside its tickets: that can only be the fees per booking.
func (o *office) compareTickets(s *sale) {
	for _, id := range s.eventIDs() {
		share := shareOf(&s.now, id)
		if share.Ledger.ChargedBack > 0 || share.Ledger.ForResale > 0 || ledgerOf(&s.now).ChargedBack > 0 {
			continue
		}
		f := flowsOf(share)
		rest := f.net.minus(f.kept).minus(priceOfTickets(share.Tickets))
		isFees := rest.gross > 0 && s.now.Status == engine.BookingBooked && min(slices.Min(rest.tax[:]), slices.Min(rest.base[:])) >= 0
		need(isFees || rest == cost{}, "beside its tickets and what is kept, %s has %v", day(id), rest)
	}
}

// feesOf returns the fees in a booking's tickets as the previews of cancellations have them, and all its fees as reports do.
func (o *office) feesOf(s *sale) (ofTickets, all int64) {
	for _, t := range s.now.Tickets {
		p := must(o.e.PreviewCancel(staff, engine.CancelRequest{BookingID: s.bookingID, TicketIDs: []string{t.TicketID}}))
		perBooking := p.Refund + p.Covered - cents(t.Price) // these go with the last ticket
		ofTickets += p.Fees - perBooking
	}
	for _, fees := range must(boxoffice.Of(o.e).Reports().Fees(staff, s.bookingID)) {
		all += fees
	}
	return ofTickets, all
}

func (o *office) compareFees(s *sale) {
	l := ledgerOf(&s.now)
	if l.ChargedBack > 0 || s.now.Series == "" {
		return
	}
	ofTickets, all := o.feesOf(s)
	tickets := priceOfTickets(s.now.Tickets).gross - ofTickets
	agree(fmt.Sprintf("tickets %d + fees %d + kept %d + for resale %d", tickets, all, l.Kept, l.ForResale), tickets+all+l.Kept+l.ForResale, "net", l.Net)
}

func (o *office) compareShares(s *sale) {
	shares := make(map[string]report.Share)
	check(boxoffice.Of(o.e).Reports().Ledgers(staff, report.LedgerQuery{}, func(share report.Share) {
		if share.BookingID == s.bookingID {
			shares[share.EventID] = share
		}
	}))
	for _, id := range s.eventIDs() {
		if own := shareOf(&s.now, id); len(own.Ledger.Entries) > 0 {
			if len(o.listings(s)) > 1 && s.now.Disputes != nil && shares[id].ForResale < own.Ledger.ForResale { // see report.Share
				shares[id].ForResale = own.Ledger.ForResale
			}
			shares[id].Balance = own.Ledger.Balance // a report reads one night, and so has none
			agree("the report's ledger of "+day(id), asJSON(shares[id].Ledger), "the booking's", asJSON(own.Ledger))
			agree("the report's tickets of "+day(id), shares[id].Tickets, "the booking's", len(own.Tickets))
		}
	}
}

// compareTills adds what has passed no till to the entries of all tills.
func (o *office) compareTills(s *sale) {
	var inTills, elsewhere cost
	for _, seller := range tills {
		r := must(o.tills().Report(staff, till.Span{Seller: seller, From: start.Add(-time.Hour), To: start.AddDate(1, 0, 0)}))
		var items, entries cost
		for _, it := range r.Items {
			items = items.plus(costOf(it.Tax, it.Net))
		}
		for _, e := range r.Entries {
			entries = entries.plus(costOf(e.Tax, e.Amount))
			if e.BookingID == s.bookingID {
				inTills = inTills.plus(costOf(e.Tax, e.Amount))
			}
		}
		agree("the items of the till "+seller, items, "its entries", entries)
	}
	l := ledgerOf(&s.now)
	for _, e := range l.Entries {
		if passesNoTill(e) {
			elsewhere = elsewhere.plus(netOf(e))
		}
	}
	agree("the tills", inTills, "the ledger without chargebacks and refunds that no till has paid out", costOf(l.Tax, l.Net).minus(elsewhere))
}

func (o *office) compareFeed(s *sale) {
	agree("the feed", moneyAsJSON(o.feed.bookings[s.bookingID]), "the booking", moneyAsJSON(s.now))
	listed := must(o.e.Bookings(staff, engine.BookingQuery{HolderID: s.now.HolderID})).Items
	agree("the list of bookings", moneyAsJSON(listed[0]), "the booking", moneyAsJSON(s.now))
}

func (o *office) compareMail(s *sale) {
	must(boxoffice.Of(o.e).ResendMail(staff, mail.Resend{BookingID: s.bookingID}))
	enginetest.Drain(o.t, o.e)
	sent := where(o.mailbox.Take(), func(m *mail.Message) bool { return m.Orders[0].BookingID == s.bookingID })
	need(len(sent) > 0, "no mail was sent")
	m := sent[len(sent)-1].Orders[0]
	l := ledgerOf(&s.now)
	b := &s.now
	paid := costOf(m.Tax, cents(m.Amount))
	refunded := costOf(m.RefundedTax, cents(m.Refunded))
	owed := costOf(m.OwedTax, cents(m.Owed))
	agree("paid in the mail", paid, "in the booking", costOf(b.Tax, cents(b.Amount)))
	agree("owed in the mail", owed.gross, "in the ledger", l.Owed)
	agree("what the mail leaves", paid.minus(refunded).minus(owed),
		"the ledger without chargebacks", costOf(l.Tax, l.Net).minus(sumEntries(l, ledger.Chargeback, ledger.ChargebackReversal)))
	var tickets int64
	for _, ev := range m.Events {
		for _, t := range ev.Tickets {
			tickets += cents(t.Price)
		}
	}
	agree("the tickets in the mail", tickets, "in the booking", priceOfTickets(b.Tickets).gross)
}

// comparePreview compares a preview with what its change has added to the ledger.
func (o *office) comparePreview(s *sale, what string, p ledger.Preview, before *engine.Booking) {
	if what == "cancellation" {
		o.compare("preview: the items of a cancellation", func() { o.compareCancelled(p, before, &s.now) }, s)
	}
	if before.Disputes != nil {
		what += " with a dispute"
	}
	o.compare("preview: the refunds of a "+what, func() { o.compareRoutes(p, ledgerOf(before), ledgerOf(&s.now)) }, s)
	o.compare("preview: the tax of a "+what, func() { o.compareTaxChange(p, ledgerOf(before), ledgerOf(&s.now)) }, s)
	o.compare("preview: "+what, func() {
		was, is := flowsOf(before), flowsOf(&s.now)
		// The refunds of earlier resales count too, since a chargeback that has covered them may now cover this refund.
		paid := is.paid.minus(was.paid)
		refunded := sumEntries(ledgerOf(before), ledger.Refund).minus(sumEntries(ledgerOf(&s.now), ledger.Refund))
		kept := is.kept.gross - was.kept.gross
		if kept < 0 && before.Disputes != nil { // a chargeback beyond its own payment takes what earlier changes have kept
			agree("kept after the chargeback", is.kept.gross, "the net", max(is.net.gross, 0))
			kept = 0
		}
		agree("due, refund and kept in the preview", [3]int64{p.Due, p.Refund, p.Kept}, "in the ledger", [3]int64{paid.gross, refunded.gross, kept})
		if p.Due > 0 {
			agree("due in the preview", costOf(p.Tax, p.Due), "in the ledger", paid)
		} else {
			agree("the refund in the preview", costOf(p.Tax, p.Refund), "in the ledger", refunded)
		}
	}, s)
}

// compareExchange checks that the transfers of an exchange cancel out, and that the ledger has changed as the tickets have.
func (o *office) compareExchange(s *sale, before *engine.Booking, old, arrived []engine.Ticket) {
	had, has := priceOfTickets(old), priceOfTickets(arrived)
	sameRates := had.applied() == has.applied()
	o.sawIf(!sameRates, "an exchange changes the rates")
	o.sawIf(sameRates && has.gross < had.gross, "an exchange at the same rates has a refund")
	o.sawIf(sameRates && has.gross > had.gross, "an exchange at the same rates has a surcharge")
	o.compare("exchange: its transfers cancel out", func() {
		moved := func(direction ledger.Type) cost {
			return sumEntries(ledgerOf(&s.now), direction).minus(sumEntries(ledgerOf(before), direction))
		}
		in := moved(ledger.TransferIn)
		out := cost{}.minus(moved(ledger.TransferOut))
		agree("transferred in", in.gross, "out", out.gross)
		// Equal prices may consist of other parts, and then there is no surcharge or refund that could have the difference in tax.
		if sameRates && (had.gross != has.gross || had == has) {
			agree("transferred in", in, "out", out)
		}
	}, s)
	if before.Disputes == nil {
		o.compare("exchange: the ledger changes as the tickets do", func() {
			agree("the change of the ledger", flowsOf(&s.now).net.minus(flowsOf(before).net), "of the tickets", has.minus(had))
		}, s)
	}
}

// compareKeptFees checks the tax of a cancellation that has kept no more than the fees, if these have a rate of their own.
func (o *office) compareKeptFees(s *sale, before *engine.Booking) {
	taxedLikeTickets := func(f fee) bool { return f.taxes == nil }
	for _, id := range append(s.eventIDs(), idsOf(s.nights)...) {
		if s.repriced || slices.ContainsFunc(o.night(id).prices.fees, taxedLikeTickets) {
			return
		}
	}
	o.sawIf(len(before.Items) > 1 && s.now.Status == engine.BookingCancelled, "only the fees of several nights are kept")
	o.compare("kept money: counts as the fees first", func() {
		kept := flowsOf(&s.now).kept.minus(flowsOf(before).kept)
		need(kept.base[culture]+kept.tax[culture] == kept.gross, "the fees have only the rate culture, but this is kept of them: %v", kept)
	}, s)
}

// voucherUses describes how much of a sale's voucher is used on some nights.
func (o *office) voucherUses(s *sale, nights []*night) (text string) {
	for _, n := range nights {
		for _, v := range where(must(o.e.ListVouchers(staff, engine.VoucherQuery{EventID: n.id})).Items, func(v engine.VoucherUse) bool { return v.Code == s.voucherCode() }) {
			text += fmt.Sprintf("%s: %d uses, %d tickets; ", day(n.id), v.Used, v.TicketsUsed)
		}
	}
	return text
}

// standing describes, view by view, what an exchange there and back must not change.
func (o *office) standing(s *sale) map[string]string {
	views := map[string]string{"tickets": strings.Join(describeTickets(s.now.Tickets), "; "), "voucher uses": o.voucherUses(s, o.run)}
	fees := must(boxoffice.Of(o.e).Reports().Fees(staff, s.bookingID))
	for _, n := range o.run {
		l := ledgerOf(&s.now).OfEvent(n.id)
		views["ledger"] += fmt.Sprintf("%s: %v, fees %d; ", day(n.id), costOf(l.Tax, l.Net), fees[n.id])
	}
	for _, by := range []report.By{report.ByVoucher, report.ByChannel} {
		var items []string
		for _, it := range must(boxoffice.Of(o.e).Reports().Venue(staff, report.VenueQuery{VenueID: "hall", By: by})).Items {
			if it.Tickets > 0 || it.Net.Amount != 0 {
				items = append(items, fmt.Sprintf("%q: %d tickets, net %d, fees %d, discounts %d", it.Key, it.Tickets, it.Net.Amount, it.Fees.Amount, it.Discounts.Amount))
			}
		}
		slices.Sort(items)
		views["report by "+string(by)] = strings.Join(items, "; ")
	}
	return views
}

// compareReports compares what adds up all bookings.
func (o *office) compareReports() {
	type sold struct{ tickets, net int64 }
	byVoucher := make(map[string]sold)
	ofChannel := 0
	orders := 0
	for _, s := range o.sales {
		sum := byVoucher[s.voucherCode()]
		byVoucher[s.voucherCode()] = sold{sum.tickets + int64(len(s.now.Tickets)), sum.net + ledgerOf(&s.now).Net}
		for _, t := range s.now.Tickets {
			o.codes[t.TicketID] = (&ticket{channel: t.Name})
			if t.Name != "" {
				ofChannel++
			}
		}
		if s.now.Status == engine.BookingBooked {
			orders++
		}
	}
	venue := func(by report.By) report.Report {
		return must(boxoffice.Of(o.e).Reports().Venue(staff, report.VenueQuery{VenueID: "hall", By: by}))
	}
	o.compare("report: by voucher", func() {
		for _, it := range venue(report.ByVoucher).Items {
			agree("the item "+it.Key, sold{int64(it.Tickets), it.Net.Amount}, "the bookings that were sold with it", byVoucher[it.Key])
			need(it.Key != "" || it.Discounts.Amount == 0, "sales without a voucher have discounts of %d", it.Discounts.Amount)
		}
	}, o.sales...)
	o.compare("report: by channel", func() {
		tickets := 0
		for _, it := range where(venue(report.ByChannel).Items, func(it report.Item) bool { return it.Key == fanClub }) {
			tickets += it.Tickets
		}
		agree("the channel's tickets", tickets, "those that were sold from it", ofChannel)
	}, o.sales...)
	o.compare("till: has each method of the report", o.compareMethods, o.sales...)
	o.compare("report: counts an order once", func() { agree("the venue's bookings", venue("").Total.Bookings, "the orders", orders) }, o.sales...)
	o.compare("report: adds up the ledgers", func() { check(o.audit(nil)) }, o.sales...)
	o.compare("till: keeps its figures once it is closed", func() {
		for _, r := range o.closed {
			agree("when it was closed", asJSON(r.Items), "now", asJSON(must(o.tills().Report(staff, r.Span)).Items))
		}
	}, o.sales...)
	o.compare("the engine's invariants", func() { check(enginetest.Check(o.e)) }, o.sales...)
}
