package demo

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
)

// This file sets up the theatre's season in usher demo: further nights in the same series as its first show, and a package, or
// season ticket, with one night of each play.
//
// A run is a series of nights at one venue.

// runSpec describes the nights that follow a show in its series. Simulated buyers leave those nights to visitors.
type runSpec struct {
	series string     // also the name of the package
	title  string     // of the package
	nights []showSpec // their days count from the show's date
}

// chekhovSeason lists the nights after the theatre's first show, The Cherry Orchard.
//
// The other plays begin at a different time of day than the first show. A demo that is restarted with the same --data on a later day
// looks up its first show by venue, date and time. If another play had the same time, the demo could find that play instead.
var chekhovSeason = runSpec{series: "chekhov", title: "Chekhov season", nights: []showSpec{
	{name: "The Cherry Orchard", days: 1, time: "19:30"},
	{name: "The Cherry Orchard", days: 2, time: "14:30"},
	{name: "The Cherry Orchard", days: 2, time: "19:30"},
	{name: "Uncle Vanya", days: 14, time: "20:00"},
	{name: "Three Sisters", days: 28, time: "20:15"},
}}

// packagePercent is a package's price, as a percentage of what its nights cost separately.
const packagePercent = 80

// openRun puts the nights after the first on sale, and their package.
func (h *demoHall) openRun(ctx context.Context, e *engine.Engine, run *runSpec, first engine.Event) error {
	date, err := time.Parse(time.DateOnly, first.EventDate)
	if err != nil {
		return err
	}
	nights := make([]engine.Event, len(run.nights))
	var opening errgroup.Group
	for i, night := range run.nights {
		night.run = run
		opening.Go(func() (err error) {
			nights[i], err = h.nightOn(ctx, e, &night, date.AddDate(0, 0, night.days))
			return err
		})
	}
	if err := opening.Wait(); err != nil {
		return err
	}

	// The package consists of the first show, and the nights of the other plays.
	firstPlay := run.nights[0].name // a run begins with further nights of the first show
	ids := []string{first.EventID}
	for i, night := range run.nights {
		if night.name != firstPlay {
			ids = append(ids, nights[i].EventID)
		}
	}

	// Keep a package that is stored already: with kept data, a visitor may have changed the package or its nights.
	if stored, err := e.Packages(ctx, first.EventID); err != nil || len(stored.Items) > 0 {
		return err
	}
	percent := int64(len(ids)) * packagePercent // of one night's price
	_, err = e.PutPackage(ctx, engine.PackageChange{EventID: first.EventID, Name: run.series, PackageSpec: engine.PackageSpec{
		DisplayName: run.title, EventIDs: ids, Prices: h.pricesAt(percent),
		TicketTypes: map[string]map[string]engine.Money{childTicket: h.pricesAt(percent / 2)},
	}})
	return err
}
