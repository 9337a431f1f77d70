package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/bookinglist"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/unclear"
)

type bookingsImportCmd struct {
	File     cli.File `arg:"" help:"The bookings: CSV, XLSX or ODS with a line for each seat, stay or journey; - for standard input."`
	Event    string   `placeholder:"ID" help:"The event for lines that do not name one. For stays and journeys, any event of their series."`
	Timezone string   `placeholder:"ZONE" help:"The time zone for dates without one, such as Europe/Berlin. Default: the event's."`
	Dates    string   `enum:",day,month" default:"" placeholder:"day|month" help:"What comes first in a date such as 03/04/2029. Default: inferred from the file's other dates."`
	DryRun   bool     `help:"Only check the bookings against the server, and store nothing."`
	JSON     bool     `name:"json" help:"Report each booking as a line of JSON."`

	cli.AmountFlags
	cli.SheetFlags
	Status      []string `env:"-" sep:"none" placeholder:"STATUS=import|skip" help:"Say whether lines with a status are valid. Repeat it for each status."`
	Product     []string `env:"-" sep:"none" placeholder:"NAME=AREA|extra|skip" help:"Say what lines without a seat sell: places in a standing area, or an extra that admits nobody. Repeat it for each ticket type."`
	Performance []string `env:"-" sep:"none" placeholder:"NAME=ID|skip" help:"Say which event a name or date in the file stands for. Repeat it for each."`
	Area        string   `env:"-" placeholder:"ID" help:"The standing area for lines that have no seat and name no area."`
	guaranteeFlag
	client.ServerChange
}

// importAtOnce is how many bookings are sent in one call. A call takes a few seconds at most.
const importAtOnce = 250

// ticketsAtOnce keeps a call with large orders below the size that servers accept.
const ticketsAtOnce = 10_000

// Run leaves what was imported before as it is, so it can be retried after any error.
func (c *bookingsImportCmd) Run(ctx context.Context, t *cli.Term) error {
	options, err := c.options()
	if err != nil {
		return err
	}
	data, err := c.File.Read(t)
	if err != nil {
		return err
	}
	server, err := c.API()
	if err != nil {
		return err
	}

	// The reader needs events and their charts to match the seats.
	options.Event = eventsOf(ctx, server)
	options.Series = seriesOf(ctx, server)
	list, err := bookinglist.ReadContext(ctx, data, options)
	if err != nil {
		var questions []unclear.Question
		if e, ok := errors.AsType[*unclear.Error](err); ok {
			questions = e.Questions
		}
		return c.File.Explain(t, questions, err)
	}
	cli.Reading{Columns: list.Columns, Guessed: list.Guessed}.Print(t)
	for _, w := range list.Warnings {
		fmt.Fprintln(t.Err, "note:", c.File.Problem(w))
	}

	var rejected unclear.Groups
	counts := make(map[engine.ImportStatus]int)
	for rest := list.Bookings; len(rest) > 0 && err == nil; {
		n := batchSize(rest)
		err = c.send(ctx, t, server, rest[:n], counts, &rejected)
		rest = rest[n:]
	}

	for _, q := range append(list.Grouped, rejected.List()...) {
		fmt.Fprintln(t.Err, c.File.Question(q))
	}
	if err != nil {
		return fmt.Errorf("%w; %s up to then. It is safe to run the command again", err, c.summary(counts))
	}
	if !c.JSON {
		t.Printf("%s\n", c.summary(counts))
	}
	if failed := counts[engine.ImportFailed]; failed > 0 || len(list.Problems) > 0 {
		return fmt.Errorf("%s: %s refused, %s not read", c.File.Name(), cli.Counted(failed, "booking"), cli.Counted(len(list.Problems), "line"))
	}
	return nil
}

type importItem struct {
	EventID     string               `json:"event_id"`
	SeatIDs     []string             `json:"seat_ids,omitempty"`
	Areas       []engine.AreaRequest `json:"areas,omitempty"`
	Through     string               `json:"through,omitempty"`
	LaterNights []engine.ImportNight `json:"later_nights,omitempty"`
	HolderID    string               `json:"holder_id,omitempty"`
	BookedAt    *time.Time           `json:"booked_at,omitempty"`
	Amount      *engine.Money        `json:"amount,omitempty"`
	PaymentID   string               `json:"payment_id,omitempty"`
	Tickets     []importTicket       `json:"tickets,omitempty"`
	engine.OrderDetails
}

type importTicket struct {
	EventID    string        `json:"event_id,omitempty"`
	SeatID     string        `json:"seat_id,omitempty"`
	AreaID     string        `json:"area_id,omitempty"`
	TicketType string        `json:"ticket_type,omitempty"`
	Name       string        `json:"name,omitempty"`
	Amount     *engine.Money `json:"amount,omitempty"`
}

// importedItem is the server's result for one booking. The command itself fills in Where.
type importedItem struct {
	Where          string              `json:"where"`
	OrderReference string              `json:"order_reference"`
	Status         engine.ImportStatus `json:"status"`
	BookingID      string              `json:"booking_id,omitempty"`
	Warning        string              `json:"warning,omitempty"`
	Error          *struct {
		Code   string `json:"code"`
		Detail string `json:"detail"`
	} `json:"error,omitempty"`
}

// batchSize returns how many bookings go into the next call. The first order is always included.
func batchSize(remaining []bookinglist.Booking) int {
	size := 1
	tickets := 0
	for size < min(importAtOnce, len(remaining)) && tickets < ticketsAtOnce {
		tickets += remaining[size].TicketCount
		size++
	}
	return bookinglist.Batch(remaining, size)
}

func (c *bookingsImportCmd) options() (o bookinglist.Options, err error) {
	o = bookinglist.Options{EventID: c.Event, Currency: c.Currency, Decimal: c.Decimal, Dates: c.Dates, Charset: c.Charset, Sheet: c.Sheet, AreaID: c.Area}
	if c.Timezone != "" {
		o.Zone, err = time.LoadLocation(c.Timezone)
		if err != nil {
			return o, fmt.Errorf("--timezone: %w", err)
		}
	}
	var errs [4]error
	o.Columns, errs[0] = cli.Mapping("column", c.Column)
	o.Statuses, errs[1] = cli.Mapping("status", c.Status)
	o.Products, errs[2] = cli.Mapping("product", c.Product)
	o.Performances, errs[3] = cli.Mapping("performance", c.Performance)
	return o, cmp.Or(errs[:]...)
}

// eventsOf returns a lookup of events and their charts, which downloads each chart once.
func eventsOf(ctx context.Context, server *client.API) func(string) (engine.Event, *chart.Chart, error) {
	chartsBySHA256 := map[string]*chart.Chart{}
	return func(id string) (event engine.Event, _ *chart.Chart, err error) {
		_, err = server.Do(ctx, client.Get(client.EventPath(id)), &event)
		if p, ok := errors.AsType[*client.Problem](err); ok && p.Code == "unknown_event" {
			err = fmt.Errorf("%w: %s", engine.ErrUnknownEvent, id)
		}
		if err == nil && chartsBySHA256[event.ChartSHA256] == nil {
			chartsBySHA256[event.ChartSHA256], err = chartOf(ctx, server, &event)
		}
		return event, chartsBySHA256[event.ChartSHA256], err
	}
}

func seriesOf(ctx context.Context, server *client.API) func(string) ([]engine.Event, error) {
	return func(name string) (all []engine.Event, _ error) {
		query := client.Query{"series": name, "own": "true", "limit": "250"}
		for {
			var page engine.EventPage
			_, err := server.Do(ctx, client.Get(query.On("/v1/events")), &page)
			all = append(all, page.Items...)
			if err != nil || page.Next == "" {
				return all, err
			}
			query["after"] = page.Next
		}
	}
}

func chartOf(ctx context.Context, server *client.API, e *engine.Event) (*chart.Chart, error) {
	path := client.Query{"sha256": e.ChartSHA256}.On(client.ChartPath(e.ChartID))
	body, err := server.Open(ctx, path, "application/json") // a stadium's chart can exceed client.MaxResponse
	if err != nil {
		return nil, err
	}
	defer body.Close()
	data, err := io.ReadAll(body)
	if err != nil {
		return nil, fmt.Errorf("the chart of %s: %w", e.EventID, err)
	}
	stored, err := charts.ReadWith(ctx, data, charts.Options{Format: "usher", AllowDuplicateSeats: true})
	if err != nil {
		return nil, err
	}
	return stored.Chart, nil
}

// send imports one batch, and records its outcomes in counts and rejected.
func (c *bookingsImportCmd) send(ctx context.Context, t *cli.Term, server *client.API, batch []bookinglist.Booking, counts map[engine.ImportStatus]int, rejected *unclear.Groups) error {
	items := make([]importItem, len(batch))
	for i, b := range batch {
		items[i] = importItem{
			EventID: b.EventID, SeatIDs: b.SeatIDs, Areas: b.Areas, Through: b.Through, LaterNights: b.LaterNights,
			HolderID: b.HolderID, Amount: b.Amount, PaymentID: b.PaymentID, OrderDetails: b.OrderDetails,
		}
		for _, ticket := range b.Tickets {
			items[i].Tickets = append(items[i].Tickets, importTicket(ticket))
		}
		if !b.BookedAt.IsZero() {
			items[i].BookedAt = &b.BookedAt
		}
	}
	body := addGiven(object{"items": items, "dry_run": c.DryRun}, object{"override": c.Override})
	var response struct{ Items []importedItem }
	if _, err := server.Do(ctx, client.Post("/v1/bookings/import", body), &response); err != nil {
		return err
	}
	if len(response.Items) != len(batch) {
		return server.Unexpected(fmt.Sprintf("%d of %d bookings", len(response.Items), len(batch)))
	}

	// The results are in the order of the batch.
	for i := range response.Items {
		result := &response.Items[i]
		result.Where = batch[i].Where
		counts[result.Status]++
		if c.JSON {
			if err := t.JSON(result); err != nil {
				return err
			}
			continue
		}
		if c.Override && result.Warning != "" {
			t.Warn([]chart.Problem{{Where: result.Where, Problem: result.Warning}})
		}
		if result.Error != nil {
			rejected.Add(unclear.Question{Where: result.Where, Problem: "order " + result.OrderReference + ": " + result.Error.Detail})
		}
	}
	return nil
}

func (c *bookingsImportCmd) summary(counts map[engine.ImportStatus]int) string {
	if c.DryRun {
		return fmt.Sprintf("%s can be imported, %d were imported before", cli.Counted(counts[engine.ImportValid], "booking"), counts[engine.ImportKnown])
	}
	return fmt.Sprintf("%s imported, %d already existed", cli.Counted(counts[engine.ImportDone], "booking"), counts[engine.ImportKnown])
}
