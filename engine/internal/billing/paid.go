package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// PaidPlaces returns what was paid for each remaining place of a booking: its price and its fees, less its share of the
// discount. Fees per booking belong to no place, and money that another system collected does not count.
func PaidPlaces(v txn.View, booking uint32) ([]boxoffice.Place, error) {
	ref, o := v.Event, v.Office
	info, ok := o.Seats().Event(ref.No).BookingInfo(booking)
	if !ok {
		return nil, inventory.ErrUnknownBooking
	}
	if places, listed := o.Places(ref.No, booking); listed {
		return places, nil
	}
	terms := o.PriceTerms(ref.No, info.Hold)
	if terms.Seats == nil {
		terms.Seats = info.Seats
	}
	s, err := Compute(ref, terms.Seats, &terms)
	if err != nil {
		return nil, err
	}
	left := eachPlace(info.Seats)
	places := make([]boxoffice.Place, 0, len(left))
	for _, code := range left {
		p := boxoffice.Place{Seat: code}
		if i, ok := slices.BinarySearch(s.codes, code); ok && s.Bill != nil {
			if p.Type = s.Places[i].TicketType; info.Money != inventory.MoneyElsewhere {
				p.Amount = s.Paid[i]
			}
			p.Off = s.usual[i] - p.Amount
		}
		places = append(places, p)
	}
	return places, nil
}

// Refund returns what to refund for some places of a booking. codes are those of seats, and of quantities in areas, of
// which the last places are meant.
func Refund(places []boxoffice.Place, codes []uint32) (amount int64) {
	for _, code := range codes {
		area, n, ofArea := inventory.SplitCode(code)
		for i := len(places) - 1; i >= 0; i-- {
			p := &places[i]
			in, _, isPlace := inventory.SplitCode(p.Seat)
			if p.Seat == code && !ofArea || ofArea && isPlace && in == area && n > 0 {
				amount += p.Amount
				n--
			}
		}
	}
	return amount
}

// DifferInArea reports whether two places of one area have cost different amounts.
func DifferInArea(places []boxoffice.Place) bool {
	for i := 1; i < len(places); i++ {
		if _, ordinal, inArea := inventory.SplitCode(places[i].Seat); inArea && ordinal > 1 && places[i].Amount != places[i-1].Amount {
			return true
		}
	}
	return false
}
