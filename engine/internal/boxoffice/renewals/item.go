package renewals

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Reporter describes single renewals.
type Reporter struct {
	Catalog *catalog.Catalog
	// Link signs a link to id, which works while the record has this subject.
	Link func(ctx context.Context, id, subject string) (string, error)
	// AddHold adds the renewal's places to item, with its booking or its active hold. ref is that hold's event.
	AddHold func(ctx context.Context, item *renewal.Item, ref *catalog.Event, stored *boxoffice.Renewal) error
}

// Item describes a renewal and its subscriber. Only a caller with access.Run gets the link.
func (r *Reporter) Item(ctx context.Context, groupNo int, stored *boxoffice.Renewal) (item renewal.Item, person Person, err error) {
	person, err = PersonOf(ctx, r.Catalog, stored.From)
	if err != nil {
		return item, person, err
	}
	item = renewal.Item{
		FromBookingID: person.Event.BookingID(person.Number), FromCode: person.Event.BookingCode(person.Number), HolderID: person.Holder, BuyerName: person.BuyerName, Email: person.Email,
		Status: Statuses[stored.Status], SeatIDs: []string{}, TypesDropped: stored.TypesDropped,
	}
	item.Missed, err = Missed(ctx, r.Catalog, groupNo, stored)
	if err != nil || item.Status == renewal.NotHeld {
		return item, person, err
	}

	ref, err := r.Catalog.ByNumber(ctx, groupNo, stored.Event)
	if err == nil {
		err = r.AddHold(ctx, &item, ref, stored)
	}
	if err == nil && !person.Erased && r.Catalog.Identity(ctx).May(access.Run) {
		item.Link, err = r.link(ctx, groupNo, stored, &person)
	}
	if errors.Is(err, shard.ErrUnknownEvent) { // the night was deleted after the hold had ended
		err = nil
	}
	return item, person, err
}

// link names the renewal's first hold, so it survives changes of seats and of the deadline.
func (r *Reporter) link(ctx context.Context, groupNo int, stored *boxoffice.Renewal, subscriber *Person) (string, error) {
	first, err := r.Catalog.ByNumber(ctx, groupNo, stored.FirstEvent)
	if err != nil {
		return "", err
	}
	return r.Link(ctx, first.HoldID(stored.FirstHold), subscriber.LinkSubject())
}

// Find returns copies of a renewal and its campaign, or guest.ErrLinkInvalid.
func Find(ctx context.Context, ref *catalog.Event, find func(*boxoffice.Office) *boxoffice.Renewal) (stored boxoffice.Renewal, campaign boxoffice.Campaign, err error) {
	err = txn.Read(ctx, ref, func(v txn.View) error {
		found := find(v.Office)
		if found == nil {
			return guest.ErrLinkInvalid
		}
		stored = *found
		campaign = *v.Office.Campaign(found.Campaign)
		return nil
	})
	return stored, campaign, err
}
