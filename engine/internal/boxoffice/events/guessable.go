package events

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
)

// CheckNewSecrets rejects the guessable vouchers and channel keys of a new event, except the vouchers that it inherits as a copy.
func CheckNewSecrets(spec *settings.Spec, inherited map[string]pricing.Voucher) error {
	if spec.AllowGuessable {
		return nil
	}
	noOwner := func(string) string { return "" }
	return cmp.Or(vouchers.CheckNew(spec.Vouchers, inherited), settings.CheckKeysApart(spec.Channels, noOwner))
}

// CheckSecrets rejects the guessable vouchers and channel keys that a change gives an event.
func CheckSecrets(ctx context.Context, ref *catalog.Event, byCode map[string]pricing.Voucher, channels map[string]eventspec.Channel) error {
	if len(byCode)+len(channels) == 0 {
		return nil
	}
	return txn.Local(ctx, ref, func(v txn.View) error {
		owner := func(key string) string { return v.Inventory().ChannelWithKey(settings.ChannelHash(ref.ID, key)) }
		return cmp.Or(vouchers.CheckChanged(v, byCode), settings.CheckKeysApart(channels, owner))
	})
}
