package demo

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
)

// runSpec describes the nights that follow a show in its series, which simulated buyers leave to visitors.
type runSpec struct {
	series string     // also the name of the package
	title  string     // of the package
	nights []showSpec // their days count from the show's date
}

// chekhovSeason gives each play times of its own, by which a restarted demo finds its events.
var chekhovSeason = runSpec{series: "chekhov", title: "Chekhov season", nights: []showSpec{
	{name: "The Cherry Orchard", days: 1, time: "19:30"},
	{name: "The Cherry Orchard", days: 2, time: "14:30"},
	{name: "The Cherry Orchard", days: 2, time: "19:30"},
	{name: "Uncle Vanya", days: 14, time: "20:00"},
	{name: "Three Sisters", days: 28, time: "20:15"},
}}

// packagePercent is a package's price, as a percentage of what its nights cost separately.
const packagePercent = 80

func (p *programme) openRun(ctx context.Context, run *runSpec, first engine.Event) error {
	date, err := time.Parse(time.DateOnly, first.EventDate)
	if err != nil {
		return err
	}
	nights := make([]engine.Event, len(run.nights))
	var opening errgroup.Group
	for i, night := range run.nights {
		night.run = run
		opening.Go(func() (err error) {
			nights[i], err = p.openNight(ctx, &night, date)
			return err
		})
	}
	if err := opening.Wait(); err != nil {
		return err
	}

	return p.tolerate(ctx, "The "+run.title+" is not on sale", p.openPackage(ctx, run, first, nights))
}

// openPackage puts the package on sale. It keeps a stored package, which a visitor may have changed, if that is on sale and has
// only these nights.
func (p *programme) openPackage(ctx context.Context, run *runSpec, first engine.Event, nights []engine.Event) error {
	stored, err := p.engine().Packages(ctx, first.EventID)
	if err != nil {
		return err
	}
	isGone := func(id string) bool {
		return id != first.EventID && !slices.ContainsFunc(nights, func(night engine.Event) bool { return night.EventID == id })
	}
	for _, kept := range stored.Items {
		if kept.Name == run.series && kept.Status == engine.PackageOpen && !slices.ContainsFunc(kept.EventIDs, isGone) {
			return nil
		}
	}

	firstPlay := run.nights[0].name // a run begins with further nights of the first show
	ids := []string{first.EventID}
	for i, night := range run.nights {
		if night.name != firstPlay {
			ids = append(ids, nights[i].EventID)
		}
	}
	percent := int64(len(ids)) * packagePercent // of one night's price
	_, err = p.engine().PutPackage(ctx, engine.PackageChange{EventID: first.EventID, Name: run.series, PackageSpec: engine.PackageSpec{
		DisplayName: run.title, EventIDs: ids, Prices: p.pricesAt(percent),
		TicketTypes: map[string]map[string]engine.Money{childTicket: p.pricesAt(percent / 2)},
	}})
	return err
}
