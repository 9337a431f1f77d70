package commands

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type PackagesCmd struct {
	Set      packagesSetCmd      `cmd:"" help:"Create or replace a package: several nights of a series for one price."`
	List     packagesListCmd     `cmd:"" help:"List the packages of a series, with what they cost now."`
	Delete   packagesDeleteCmd   `cmd:"" help:"Take a package off sale. Its holds and bookings stay."`
	Renew    packagesRenewCmd    `cmd:"" help:"Hold last season's seats for each subscriber until a deadline."`
	Renewals packagesRenewalsCmd `cmd:"" help:"Show who has renewed, and whose seats could not be held."`
}

type packageArgs struct {
	Event string `arg:"" placeholder:"ID" help:"Any event of the package's series."`
	Name  string `arg:"" placeholder:"NAME" help:"The package, e.g. season."`
}

func (a *packageArgs) path() string {
	return client.EventPath(a.Event) + "/packages/" + url.PathEscape(a.Name)
}

type packagesSetCmd struct {
	packageArgs
	DisplayName string   `env:"-" placeholder:"TEXT" help:"The name that buyers see."`
	Night       []string `env:"-" placeholder:"ID" help:"An event of the package. Repeatable. Default: those that it has or, for a new one, all that are still to come."`
	Price       []string `env:"-" required:"" sep:"none" placeholder:"CATEGORY=AMOUNT" help:"The price for all its nights, e.g. 'Stalls=500.00 EUR'. Repeatable. Other categories are not sold."`
	TypePrice   []string `env:"-" sep:"none" placeholder:"TYPE:CATEGORY=AMOUNT" help:"The price for a ticket type, e.g. 'child:Stalls=200.00 EUR'. Repeatable."`
	cli.JSONFlag
	client.ServerChange
}

func (c *packagesSetCmd) Run(ctx context.Context, t *cli.Term) error {
	currency := client.InCurrencyOf(ctx, c, client.EventPath(c.Event))

	// The type "" is the base price.
	byType := map[string][]string{"": c.Price}
	for _, text := range c.TypePrice {
		ticketType, price, _ := strings.Cut(text, ":")
		byType[ticketType] = append(byType[ticketType], price)
		if ticketType == "" || price == "" {
			return fmt.Errorf("%q: want --type-price TYPE:CATEGORY=AMOUNT, e.g. 'child:Stalls=200.00 EUR'", text)
		}
	}
	nights, err := c.nights(ctx)
	if err != nil {
		return err
	}

	body := addGiven(object{"event_ids": nights}, object{"display_name": c.DisplayName})
	for ticketType, texts := range byType {
		texts = currency.Prices(texts)
		prices, err := parsePrices(texts)
		if err != nil {
			return err
		}
		printWarnings(t, new(engine.Event), texts) // with an empty event, it warns only of doubtful prices
		if ticketType == "" {
			body["prices"] = prices
		} else {
			nestedObject(body, "ticket_types")[ticketType] = prices
		}
	}
	return client.Show(ctx, t, c, client.Put(c.path(), body), printPackage)
}

// nights returns the package's events. Without --night, an existing package keeps its events, so that a price changed in
// mid-season still covers the whole season.
func (c *packagesSetCmd) nights(ctx context.Context) (ids []string, _ error) {
	if len(c.Night) > 0 {
		return c.Night, nil
	}
	var list engine.PackageList
	if _, err := client.Send(ctx, c, client.Get(client.EventPath(c.Event)+"/packages"), &list); err != nil {
		return nil, err
	}
	for _, p := range list.Items {
		if p.Name == c.Name {
			return p.EventIDs, nil
		}
	}
	calendar, err := readCalendar(ctx, c.ServerFlag, c.Event, client.Query{})
	for _, n := range calendar.Items {
		if n.Status != engine.CalendarCancelled && n.Status != engine.CalendarSaleOver {
			ids = append(ids, n.EventID)
		}
	}
	if err == nil && ids == nil {
		err = errors.New("the event is not in a series with nights to come")
	}
	return ids, err
}

// printPackage shows each offer's FirstPrice, which includes the fees of an online order.
func printPackage(t *cli.Term, p *engine.Package) {
	t.Line("package %s is %s: %d of %s to come", p.Name, p.Status, len(p.Nights), cli.Counted(len(p.EventIDs), "night"))
	t.Field("name", p.DisplayName)
	table := cli.Table{Indent: "  ", Empty: "  It is not on sale.", Header: "CATEGORY\tTYPE\tPRICE\tWITH FEES"}
	for _, o := range p.Offers {
		table.Add(o.Category, o.TicketType, o.Price.String(), firstPriceText(&o.FirstPrice, o.PlusTax)+offerNote(&o))
	}
	table.Print(t)
}

func offerNote(o *engine.PackageOffer) string {
	switch {
	case o.TicketTypeStatus != "":
		return " (" + strings.ReplaceAll(string(o.TicketTypeStatus), "_", " ") + ")"
	case o.SoldOut:
		return " (none on general sale)"
	}
	return ""
}

func printPackageOf(t *cli.Term, name string, nights int) {
	if name != "" {
		t.Line("  package %s, %s", name, cli.Counted(nights, "night"))
	}
}

type packagesListCmd struct {
	Event string `arg:"" placeholder:"ID" help:"Any event of the series."`
	client.ReadFlags
}

func (c *packagesListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(client.EventPath(c.Event)+"/packages"), func(t *cli.Term, list *engine.PackageList) {
		if len(list.Items) == 0 {
			t.Line("No packages found.")
		}
		for i := range list.Items {
			printPackage(t, &list.Items[i])
		}
	})
}

type packagesDeleteCmd struct {
	packageArgs
	client.ServerChange
}

// Run is idempotent.
func (c *packagesDeleteCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Remove(ctx, t, c, c.path(), "package "+c.Name+" is deleted")
}
