package checkout

import (
	"errors"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// ErrTillClosed is till.ErrClosed. Package till imports package engine, whose table of codes needs the error.
var ErrTillClosed = errors.New("usher: the till has been closed meanwhile")

// Seller returns the name to record for whoever takes a payment or pays out a refund: the stated one, or else that of the
// caller's API key. For a buyer, that is the key that signed their token.
func Seller(caller *access.Identity, field, stated string) (string, error) {
	stated = input.NFC(strings.TrimSpace(stated))
	switch {
	case !input.Printable(stated, shard.MaxJournalName):
		return "", input.Invalid(field, "is longer than %d bytes, or has characters that cannot be printed", shard.MaxJournalName)
	case stated != "":
		return stated, nil
	case caller == nil || caller.Name == "":
		return "", nil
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
