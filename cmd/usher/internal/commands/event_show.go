package commands

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type eventListCmd struct {
	Words   string `arg:"" optional:"" help:"A part of the name or of the id."`
	VenueID string `placeholder:"ID" help:"Only events of this venue."`
	Series  string `placeholder:"ID" help:"Only events of this series."`
	From    string `placeholder:"YYYY-MM-DD" help:"The first date."`
	To      string `placeholder:"YYYY-MM-DD" help:"The last date."`
	Status  string `enum:",open,cancelled,ended" default:"" placeholder:"open|cancelled|ended" help:"Only events with this status."`

	Own         bool `env:"-" help:"Only events of your key's venues."`
	Unpublished bool `env:"-" help:"Only unpublished events."`
	Descending  bool `env:"-" help:"The latest date first."`

	ChartID     string `env:"-" placeholder:"ID" help:"Only events on any version of this chart."`
	ChartSHA256 string `name:"chart-sha256" env:"-" placeholder:"SHA256" help:"Only events on this version of a chart."`
	client.ListFlags
}

func (c *eventListCmd) Run(ctx context.Context, t *cli.Term) error {
	filters := client.Query{"q": c.Words, "venue_id": c.VenueID, "series": c.Series, "from": c.From, "to": c.To, "status": c.Status}
	filters["own"] = client.IfSet(c.Own)
	filters["unpublished"] = client.IfSet(c.Unpublished)
	filters["descending"] = client.IfSet(c.Descending)
	filters["chart_id"], filters["chart_sha256"] = c.ChartID, c.ChartSHA256
	return client.Show(ctx, t, c, c.Page("/v1/events", filters), printEvents)
}

func printEvents(t *cli.Term, page *engine.EventPage) {
	table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No events found.", Header: "EVENT\tDATE\tSTATUS\tBOOKED\tHELD\tFREE\tNAME"}
	for _, e := range page.Items {
		booked := e.Seats.Booked
		held := e.Seats.Held
		free := e.Seats.Available
		for _, a := range e.Areas {
			booked += a.Booked
			held += a.Held
			free += a.Free
		}
		status := string(e.Status)
		if e.Unpublished {
			status += ", unpublished"
		}
		table.Add(e.EventID, cli.When(&e), status, booked, held, free, e.Name)
	}
	table.Print(t)
}

type eventShowCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	client.ReadFlags
}

func (c *eventShowCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(client.EventPath(c.Event)), printEvent)
}

func printEvent(t *cli.Term, e *engine.Event) {
	printEventStatus(t, e)
	t.Field("name", e.Name)
	if isStandalone(e) {
		printStandaloneEvent(t, e)
		return
	}
	t.Field("date", cli.When(e)+" in "+e.Timezone)
	if e.Space != "" {
		t.Field("space", e.Space)
	}
	t.Field("sale", saleWords(e, time.Now()))
	if e.OffsaleBeforeSeconds != nil && e.OffsaleAt != nil {
		t.Field("sale ends", cli.Time(e.Local(*e.OffsaleAt))+", which moves with the start")
	}
	for _, words := range presaleWords(e) {
		t.Field("presale", words)
	}
	if e.PairCompanions {
		t.Field("companions", "only with an accessible seat")
	}
	t.Field("resale", resaleWords(e))
	t.Field("checkout", checkoutWords(e.Checkout))
	t.Field("guests", guestWords(e))
	t.Field("mail to", string(e.MailTo))
	t.Field("settings", fmt.Sprint("version ", e.SettingsVersion))
	t.Field("chart", e.ChartID)
	t.Field("seats", fmt.Sprintf("%d booked, %d held, %d blocked, %d free", e.Seats.Booked, e.Seats.Held, e.Seats.Blocked, e.Seats.Available))
	for _, a := range e.Areas {
		blocked := ""
		if a.Blocked > 0 {
			blocked = fmt.Sprintf("%d blocked, ", a.Blocked)
		}
		t.Field("area", fmt.Sprintf("%s: %d booked, %d held, %s%d free", a.AreaID, a.Booked, a.Held, blocked, a.Free))
	}
	printPriceList(t, e)
}

func printPriceList(t *cli.Term, e *engine.Event) {
	byCategory := func(ticketType string, prices map[string]engine.Money) {
		for _, category := range slices.Sorted(maps.Keys(prices)) {
			t.Field("price", fmt.Sprintf("%s: %v", cli.Joined(category, ticketType), prices[category]))
		}
	}
	byCategory("", e.Prices)
	for _, ticketType := range slices.Sorted(maps.Keys(e.TicketTypes)) {
		byCategory(ticketType, e.TicketTypes[ticketType])
	}
	for _, name := range slices.Sorted(maps.Keys(e.TicketTypeInfo)) {
		t.Field("type", typeWords(e, name))
	}

	for _, name := range slices.Sorted(maps.Keys(e.ReservedTypes)) {
		t.Field("reserved", fmt.Sprintf("%s: for %s", name, strings.Join(append([]string{"staff"}, e.ReservedTypes[name].Channels...), ", ")))
	}
	for _, name := range slices.Sorted(maps.Keys(e.Fees)) {
		t.Field("fee", name+": "+feeWords(e.Fees[name]))
	}
	t.Field("tax", taxWords(e.Taxes))
}

func typeWords(e *engine.Event, name string) string {
	info := e.TicketTypeInfo[name]
	state := e.TicketTypeStates[name]
	words := []string{cmp.Or(name, "(base)"), strings.ReplaceAll(string(state.Status), "_", " "), periodWords(e, info.From, info.Until)}
	if state.Left != nil {
		words = append(words, fmt.Sprintf("%d of %d left", *state.Left, info.Tickets))
	}
	if info.Preselect {
		words = append(words, "preselected")
	}
	return cli.Joined(append(words, ownTaxWords(info.Taxes))...) + shownAs(info.DisplayName)
}

func periodWords(e *engine.Event, from, until string) string {
	var words []string
	for _, bound := range []struct{ label, text string }{{"from ", from}, {"until ", until}} {
		if at, err := time.Parse(time.RFC3339, bound.text); err == nil {
			words = append(words, bound.label+cli.Time(e.Local(at)))
		}
	}
	return cli.Joined(words...)
}

func feeWords(fee engine.Fee) string {
	words := []string{fmt.Sprintf("%s per %s", amountOrPercent(fee.Amount, fee.Percent), fee.Per)}
	if fee.Only != "" {
		words = append(words, string(fee.Only)+" only")
	}
	if fee.SkipFree {
		words = append(words, "not on free tickets")
	}
	return cli.Joined(append(words, ownTaxWords(fee.Taxes))...) + shownAs(fee.DisplayName)
}

func shownAs(displayName string) string {
	if displayName == "" {
		return ""
	}
	return ", shown as " + displayName
}

// amountOrPercent formats amount or, if that is nil, hundredths of a percent.
func amountOrPercent(amount *engine.Money, hundredths engine.Percent) string {
	if amount != nil {
		return amount.String()
	}
	return fmt.Sprint(float64(hundredths)/100, " %")
}

func printEventStatus(t *cli.Term, e *engine.Event) {
	switch e.Status {
	case engine.EventCancelled:
		t.Line("event %s is cancelled: %s", e.EventID, e.CancelReason)
	case engine.EventEnded:
		t.Line("event %s has ended", e.EventID)
	default:
		t.Line("event %s is open", e.EventID)
	}

	// A refund is done only if nobody still has to pay it out by hand. The server leaves those of staff (Owed) out of Total, and
	// includes those of the shop (WithShop) in Done.
	if r := e.Refunds; r != nil {
		t.Printf("refunds: %d of %d done, %d failed\n", r.Done-r.WithShop, r.Total+r.Owed, r.Failed)
		if owed := r.Owed + r.WithShop; owed > 0 {
			t.Line("%d still to pay out: usher bookings list --event %s --owed", owed, e.EventID)
		}
	}
}

func checkoutWords(c *engine.Checkout) string {
	if c == nil {
		return ""
	}
	var asked []string
	for _, field := range []struct{ label, value string }{
		{"e-mail", string(c.Email)}, {"name", string(c.Name)}, {"ticket names", string(c.TicketNames)}, {"terms", c.TermsURL},
	} {
		if field.value != "" {
			asked = append(asked, field.label+" "+field.value)
		}
	}
	return cli.Joined(asked...)
}

func guestWords(e *engine.Event) string {
	switch {
	case !e.GuestCheckout:
		return ""
	case e.ConfirmEmail:
		return "can buy with a confirmed e-mail address"
	}
	return "can buy"
}

func resaleWords(e *engine.Event) string {
	switch {
	case e.Resale == engine.ResaleOff:
		return "off"
	case e.Resale == engine.ResaleWhenSoldOut && e.ResaleClosed:
		return "only when sold out, so not now"
	case e.Resale == engine.ResaleWhenSoldOut:
		return "only when sold out"
	}
	return ""
}
