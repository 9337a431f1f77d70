package engine

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Every night stores a package's definition in its own settings.

// PackageSpec defines a package, such as a season ticket. [eventspec.Package] has the fields.
type PackageSpec = eventspec.Package

// Errors of packages.
var (
	// ErrUnknownPackage means that the series has no package of this name, or that one of its nights is unpublished.
	ErrUnknownPackage = catalog.ErrUnknownPackage
	// ErrNotInPackage means that a seat or area has no price in the package, or not the same one on all its nights.
	ErrNotInPackage = errors.New("usher: not sold as this package")
)

// PackageStatus says whether a package can be sold.
type PackageStatus string

// The states of a package.
const (
	PackageOpen       PackageStatus = "open"
	PackageEnded      PackageStatus = "ended"      // none of its nights is still to come
	PackageIncomplete PackageStatus = "incomplete" // not all its nights have the newest definition: call PutPackage again
)

// Package is a package with what a buyer gets now.
type Package struct {
	Name        string         `json:"name"`
	PackageSpec                // with the ticket types that the caller may see
	Status      PackageStatus  `json:"status"`
	OnsaleAt    *time.Time     `json:"onsale_at,omitempty"` // the latest of its nights; nil: none has one
	Nights      []PackageNight `json:"nights"`              // those that are still to come, by date; never nil
	Offers      []PackageOffer `json:"offers"`              // empty unless it is open; never nil
}

// PackageNight is a night of a package. Its fields are those of Event.
type PackageNight struct {
	EventID   string    `json:"event_id"`
	Name      string    `json:"name,omitempty"`
	EventDate string    `json:"event_date"`
	ShowTime  string    `json:"show_time,omitempty"`
	StartsAt  time.Time `json:"starts_at"`
}

// PackageOffer is what one place costs on all of Package.Nights.
type PackageOffer struct {
	Category   string `json:"category"`
	TicketType string `json:"ticket_type,omitempty"`
	Price      Money  `json:"price"`              // the sum of these nights' shares
	FirstPrice Money  `json:"first_price"`        // with all fees of an online order of only this place
	PerOrder   Money  `json:"per_order"`          // the fees per booking in FirstPrice
	PlusTax    bool   `json:"plus_tax,omitempty"` // a tax is added to FirstPrice

	// TicketTypeStatus is set if some night does not sell the type now, and is never TypeOnSale.
	TicketTypeStatus TicketTypeStatus `json:"ticket_type_status,omitempty"`
	// SoldOut means that no seat or place of the category is on general sale on all nights. A channel may still have some.
	SoldOut bool `json:"sold_out,omitempty"`
}

// PackageList lists the packages of a series.
type PackageList struct {
	Items []Package `json:"items"` // by name; never nil
}

// PackageID names a package.
type PackageID struct {
	EventID string // any event of its series
	Name    string
}

// PackageChange creates or replaces a package.
type PackageChange struct {
	EventID string // any event of its series
	Name    string // 1–64 of A-Z a-z 0-9 . _ -
	PackageSpec
}

// PutPackage creates or replaces a package, idempotently. Holds and bookings keep their nights and prices. The nights change one
// by one, so after OutcomeUnknown the package may be incomplete and off sale: retry. Errors: *InvalidError, ErrUnknownEvent,
// ErrForbidden, ErrTooManyChanges, *quota.Error, consensus errors.
func (eng *Engine) PutPackage(ctx context.Context, r PackageChange) (Package, error) {
	e := instanceOf(eng)
	season, err := e.seasonToChange(ctx, PackageID{r.EventID, r.Name})
	if err == nil {
		err = e.events.PutPackage(ctx, season, r.Name, r.PackageSpec)
	}
	if err != nil {
		return Package{}, err
	}

	var pkg Package
	season, err = e.catalog.Season(ctx, r.EventID)
	if err == nil {
		pkg, err = describePackage(ctx, season, r.Name)
	}
	return pkg, replicas.Applied(err)
}

// DeletePackage ends the sale of a package. Its holds and bookings stay. An unknown name is not an error. Errors: as for PutPackage.
func (eng *Engine) DeletePackage(ctx context.Context, id PackageID) error {
	e := instanceOf(eng)
	season, err := e.seasonToChange(ctx, id)
	if err != nil {
		return err
	}
	return e.events.DeletePackage(ctx, season, id.Name)
}

func (e *instance) seasonToChange(ctx context.Context, id PackageID) (*catalog.Season, error) {
	if err := e.checkReady(ctx, input.CheckID("name", id.Name)); err != nil {
		return nil, err
	}
	return e.catalog.Season(WithConsistency(ctx, Linearizable), id.EventID)
}

// Packages returns the packages of an event's series. Only staff see one with an unpublished night. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) Packages(ctx context.Context, eventID string) (PackageList, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return PackageList{}, err
	}
	season, err := e.catalog.Season(ctx, eventID)
	if err != nil {
		return PackageList{}, err
	}
	list := PackageList{Items: []Package{}}
	for _, name := range input.SortedKeys(season.Packages) {
		if pkg, err := describePackage(ctx, season, name); err == nil {
			list.Items = append(list.Items, pkg)
		} else if !errors.Is(err, ErrUnknownPackage) {
			return PackageList{}, err
		}
	}
	return list, nil
}

// PackageNights returns Package.Nights of one package, without the cost of its prices. Errors: ErrUnknownEvent, ErrUnknownPackage, read
// errors.
func (eng *Engine) PackageNights(ctx context.Context, id PackageID) ([]PackageNight, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	season, err := e.catalog.Season(ctx, id.EventID)
	if err != nil {
		return nil, err
	}
	pkg, err := season.Package(ctx, id.Name)
	if err != nil {
		return nil, err
	}
	return convert(pkg.Nights, describeNight), nil
}

func describeNight(night *catalog.Event) PackageNight {
	set := &night.Settings
	return PackageNight{night.ID, set.Name, set.EventDate, set.ShowTime, set.StartsAt}
}

func describePackage(ctx context.Context, season *catalog.Season, name string) (Package, error) {
	pkg, err := season.Package(ctx, name)
	if err != nil {
		return Package{}, err
	}

	out := Package{Name: name, Status: PackageOpen, Nights: []PackageNight{}, Offers: []PackageOffer{}}
	for _, night := range pkg.Nights {
		set := &night.Settings
		out.Nights = append(out.Nights, describeNight(night))
		if set.OnsaleAt == nil {
			continue
		}
		if out.OnsaleAt == nil || set.OnsaleAt.After(*out.OnsaleAt) {
			out.OnsaleAt = new(*set.OnsaleAt)
		}
	}

	spec := season.Packages[name]
	types := commonTypes(identityFrom(ctx), pkg.Nights)
	switch {
	case len(pkg.Nights) == 0:
		out.Status = PackageEnded
	case !pkg.Complete:
		out.Status = PackageIncomplete
	default:
		spec = pkg.Nights[0].Settings.Packages[name] // its categories may have been renamed
		out.Offers = packageOffers(pkg, types)
		if err := markUnavailable(ctx, pkg, out.Offers); err != nil {
			return Package{}, err
		}
	}

	// The definition is shared, so it is copied. spec.Night is the index of the night that stores it.
	out.PackageSpec = PackageSpec{DisplayName: spec.DisplayName, EventIDs: slices.Clone(spec.EventIDs), Prices: maps.Clone(spec.Prices), TicketTypes: maps.Clone(spec.TicketTypes)}
	for typeName, prices := range out.TicketTypes {
		out.TicketTypes[typeName] = maps.Clone(prices)
		if !slices.Contains(types, typeName) && !identityFrom(ctx).IsStaffOf(spec.EventIDs[spec.Night]) {
			delete(out.TicketTypes, typeName)
		}
	}
	return out, nil
}

// commonTypes returns the sorted ticket types that the caller may have on every night.
func commonTypes(caller *access.Identity, nights []*catalog.Event) (types []string) {
	for i, night := range nights {
		visible := typesFor(caller, night)
		if i == 0 {
			types = input.SortedKeys(visible)
		}
		types = slices.DeleteFunc(types, func(name string) bool {
			_, has := visible[name]
			return !has
		})
	}
	return types
}

// typesFor returns the ticket types that a caller may see. The result is shared, and must not be changed.
func typesFor(caller *access.Identity, event *catalog.Event) map[string]map[string]Money {
	switch s := &event.Settings; {
	case len(s.ReservedTypes) == 0 || caller.IsStaffOf(event.ID):
		return s.TicketTypes
	case caller.Reaches(event.ID):
		return s.TypesFor(caller.Channels).TicketTypes
	default:
		return s.TypesFor(nil).TicketTypes
	}
}

// packageOffers returns the offers without a type or with one of types, which must be sorted.
func packageOffers(p *catalog.Package, types []string) []PackageOffer {
	prices := p.Prices(pricePackagePlaces)
	offers := make([]PackageOffer, 0, len(prices))
	money := func(amount int64) Money { return Money{Amount: amount, Currency: p.Nights[0].Prices.Currency} }
	for _, price := range prices {
		if _, visible := slices.BinarySearch(types, price.TicketType); visible || price.TicketType == "" {
			withFees := price.Price + price.Fees
			offers = append(offers, PackageOffer{
				Category: price.Category, TicketType: price.TicketType,
				Price: money(price.Price), FirstPrice: money(withFees), PerOrder: money(price.PerOrder), PlusTax: price.Gross > withFees,
			})
		}
	}
	return offers
}

func pricePackagePlaces(p *catalog.Package) (prices []catalog.PackagePrice) {
	types := append([]string{""}, commonTypes(nil, p.Nights)...) // "" stands for no type, and a nil caller sees all types
	for _, c := range p.Nights[0].Chart.Shown().Chart().Categories {
		if categories := p.Categories(c.Name); categories != nil {
			for _, ticketType := range types {
				prices = append(prices, pricePackagePlace(p, categories, ticketType))
			}
		}
	}
	return prices
}

// pricePackagePlace prices one place, whose category on night i is categories[i].
func pricePackagePlace(p *catalog.Package, categories []string, ticketType string) catalog.PackagePrice {
	sum := catalog.PackagePrice{Category: categories[0], TicketType: ticketType}
	for i, night := range p.Nights {
		places := []pricing.Place{{Category: categories[i], Type: ticketType}}
		terms := &boxoffice.HoldTerms{Package: p.Share(i)}
		bill := billing.PriceOn(night.Prices, places, terms)
		sum.Price += bill.Places[0].Price.Amount
		sum.Gross += bill.Amount.Amount
		for _, fee := range bill.Fees {
			sum.Fees += fee.Amount.Amount
			if night.Prices.Fees[fee.Name].Per == PerBooking {
				sum.PerOrder += fee.Amount.Amount
			}
		}
	}
	return sum
}
