package checkout

import (
	"errors"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// This file has two rules for money that staff handle themselves: who is recorded as the seller, and which payment methods the shop
// collects and refunds without a provider. A provider for such a method implements payment.Believer.

// ErrTillClosed is till.ErrClosed. Package till imports package engine, whose table of codes needs the error.
var ErrTillClosed = errors.New("usher: the till has been closed meanwhile")

// Seller returns the name to record for the person who takes a payment or pays out a refund. It is the name that the request has
// stated, or else the name of the caller's API key. For a buyer, that is the key that signed the buyer's
// token. field names the request's field in errors.
func Seller(caller *access.Identity, field, stated string) (string, error) {
	stated = input.NFC(strings.TrimSpace(stated))
	switch {
	case !input.Printable(stated, shard.MaxJournalName):
		return "", input.Invalid(field, "is longer than %d bytes, or has characters that cannot be printed", shard.MaxJournalName)
	case stated != "":
		return stated, nil
	case caller == nil || caller.Name == "":
		return "", nil // the caller is anonymous
	case len(caller.Name) > shard.MaxJournalName:
		return strings.ToValidUTF8(caller.Name[:shard.MaxJournalName], ""), nil
	}
	return caller.Name, nil
}

// CollectedByShop reports whether the shop collects the payments of a method itself, and so has to pay their refunds out. A
// method that is no longer configured is known by its name.
func CollectedByShop(providers map[string]payment.Provider, method string) bool {
	p, configured := providers[method]
	if !configured {
		return method == "external" || method == "cash" || method == "card" || method == shard.SettledMethod
	}
	_, isPrepaid := p.(payment.Believer)
	return isPrepaid
}
