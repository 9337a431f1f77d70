package catalog

import (
	"cmp"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
)

// checkForSale accepts a span that sells no more, for which its callers have a more useful error.
func (p *Package) checkForSale() error {
	for i := 1; p.Closed == nil && i < len(p.Nights); i++ {
		night := p.Nights[i-1]
		next := p.Nights[i]
		if !mayFollow(night, next) {
			return cmp.Or(NoDateMissing(night, next), PricedAlike(night, next))
		}
	}
	return nil
}

// mayFollow reports whether two neighbors in a span pass NoDateMissing and PricedAlike. It is cheap enough for a claim.
func mayFollow(night, next *Event) bool {
	return !skipsDate(night, next) && night.hasPrices == next.hasPrices
}

// skipsDate is false for events with a show time, such as the legs of a trip or the days of a course, which need not be daily.
func skipsDate(night, next *Event) bool {
	return night.rank.day != 0 && next.rank.day > night.rank.day+1
}

func NoDateMissing(night, next *Event) error {
	if !skipsDate(night, next) {
		return nil
	}
	missing := time.Unix(int64(night.rank.day+1)*secondsPerDay, 0).UTC().Format(time.DateOnly)
	return input.Refused(invalid.MissingNight, "through", "makes a stay across %s, on which the series has no event. Create that night, or sell the nights before and after it separately", missing)
}

func PricedAlike(night, next *Event) error {
	if night.hasPrices == next.hasPrices {
		return nil
	}
	free := night
	if night.hasPrices {
		free = next
	}
	return input.Invalid("through", "makes a span with %s, which has no prices and would be free. Set its prices, which can be 0", free.ID)
}
