package renewals

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// Person is a subscriber's present details, from last season's booking. A renewal itself stores no personal data.
type Person struct {
	records.Ref
	boxoffice.Order
	Holder string
	Erased bool
}

func PersonOf(ctx context.Context, c *catalog.Catalog, from boxoffice.Subscription) (p Person, err error) {
	p.Ref, err = recordOf(ctx, c, from)
	if err != nil {
		return p, err
	}
	err = txn.Read(ctx, p.Event, func(v txn.View) error {
		b, ok := v.Inventory().BookingInfo(p.Number)
		if !ok {
			return inventory.ErrUnknownBooking
		}
		p.Order = v.Office.Order(v.No, p.Number).Order
		p.Holder = b.Holder
		_, p.Erased = group.PseudonymOf([]byte(p.Holder))
		return nil
	})
	return p, err
}

// LinkSubject makes the link stop working when the address is corrected or erased.
func (p *Person) LinkSubject() string { return p.Holder + "\x00" + p.Email }

// Complete fills in the name, address and language that a renewed booking's order lacks. It does nothing and returns false if the
// person was erased, or the order has another address. Such an order may be somebody else's, where an erasure of the person would
// not find the copied details.
func (p *Person) Complete(o *boxoffice.Order) bool {
	otherAddress := o.Email != "" && p.Email != "" && mail.Mailbox(o.Email) != mail.Mailbox(p.Email)
	if p.Erased || otherAddress {
		return false
	}
	o.BuyerName = cmp.Or(o.BuyerName, p.BuyerName)
	o.Language = cmp.Or(o.Language, p.Language)
	if input.CheckRecipient("email", p.Email) == nil { // earlier releases have stored addresses to which no mail can be sent
		o.Email = cmp.Or(o.Email, p.Email)
	}
	return true
}
