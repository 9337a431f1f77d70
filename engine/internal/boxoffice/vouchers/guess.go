package vouchers

import (
	"context"
	"fmt"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
)

// minCode is in characters. It is enough for a small discount that is advertised anyway.
const minCode = 4

// secrecy says how hard to guess a voucher's code must be.
type secrecy int

const (
	advertised secrecy = iota // a small discount for any number of buyers
	limited                   // in its uses or tickets, so each code is meant for certain people
	valuable                  // for a single use, or for half the price or more
)

func secrecyOf(v *pricing.Voucher) secrecy {
	switch {
	case v.Uses == 1 || v.Percent >= 50_00: // hundredths of a percent
		return valuable
	case v.Uses > 0 || v.Tickets > 0:
		return limited
	}
	return advertised
}

// A lookup finds a voucher that existed before a request, by its normalized code.
type lookup func(code string) (pricing.Voucher, bool)

// whyGuessable returns "" for a code that is hard to guess, or that was already accepted for as much. requested has the request's codes.
func whyGuessable(code string, v *pricing.Voucher, requested map[string]bool, existing lookup) string {
	level := secrecyOf(v)
	if old, exists := existing(code); exists && secrecyOf(&old) >= level {
		return ""
	}
	needed := minCode
	if level == valuable {
		needed = input.MinSecretCode
	}
	if utf8.RuneCountInString(code) < needed {
		return input.TooShort(needed)
	}
	exists := func(other string) bool {
		_, found := existing(other)
		return found || requested[other]
	}
	if level != advertised && input.HasNeighbor(code, exists) {
		return input.FollowsOther
	}
	return ""
}

// CheckNew rejects guessable codes in the settings of a new event. inherited has those of the event that it is copied from.
func CheckNew(byCode, inherited map[string]pricing.Voucher) error {
	return checkSettings(byCode, func(code string) (pricing.Voucher, bool) {
		v, found := inherited[code]
		return v, found
	})
}

// CheckChanged rejects guessable codes in the changed settings of an event.
func CheckChanged(v txn.View, byCode map[string]pricing.Voucher) error {
	return checkSettings(byCode, lookupIn(v))
}

func lookupIn(v txn.View) lookup {
	return func(code string) (pricing.Voucher, bool) { return Find(v, code) }
}

func checkSettings(byCode map[string]pricing.Voucher, existing lookup) error {
	requested := make(map[string]bool, len(byCode))
	for code := range byCode {
		requested[pricing.Code(code)] = true
	}
	for _, code := range input.SortedKeys(byCode) {
		if why := whyGuessable(pricing.Code(code), new(byCode[code]), requested, existing); why != "" {
			return input.Guessable("vouchers."+code, why)
		}
	}
	return nil
}

// checkList rejects guessable codes in an addition. An empty code will be generated.
func checkList(ctx context.Context, ref *catalog.Event, list []pricing.CodedVoucher) error {
	requested := make(map[string]bool, len(list))
	for i := range list {
		requested[pricing.Code(list[i].Code)] = true
	}
	const perLock = 100 // a code takes some twenty lookups
	for from := 0; from < len(list); from += perLock {
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			existing := lookupIn(v)
			for i := from; i < min(from+perLock, len(list)); i++ {
				if list[i].Code == "" {
					continue
				}
				if why := whyGuessable(pricing.Code(list[i].Code), &list[i].Voucher, requested, existing); why != "" {
					return input.Guessable(fmt.Sprintf("items[%d].code", i), why)
				}
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}
