package engine

import (
	"context"
	"encoding/binary"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// WaitlistQuery selects entries of an event's waiting list.
type WaitlistQuery struct {
	EventID string
	Status  WaitStatus // empty: any
	After   string     // WaitlistPage.Next of the previous page of the same query
	Limit   int        // 1…1000; 0 means 100
}

// WaitlistPage is one page of a waiting list, in the order in which the parties joined.
type WaitlistPage struct {
	Items []WaitlistEntry `json:"items"`
	Next  string          `json:"next,omitempty"` // empty on the last page
}

// WaitlistEntry returns an entry of a waiting list. Errors: ErrUnknownEntry, read errors.
func (eng *Engine) WaitlistEntry(ctx context.Context, entryID string) (WaitlistEntry, error) {
	return read(ctx, instanceOf(eng), partyID(entryID), partyOf)
}

// EntryQuery selects a holder's entry of an event's waiting list.
type EntryQuery struct{ EventID, HolderID string }

// WaitlistEntries returns a holder's newest entry in any state, or none: earlier ones have ended.
// Errors: ErrUnknownEvent, *InvalidError, read errors.
func (eng *Engine) WaitlistEntries(ctx context.Context, q EntryQuery) ([]WaitlistEntry, error) {
	holder, err := input.Holder(q.HolderID)
	return read(ctx, instanceOf(eng), catalog.EventID(q.EventID), func(v txn.View, _ uint32) ([]WaitlistEntry, error) {
		n := v.Office.PartyOf(v.No, holder)
		if n == 0 {
			return []WaitlistEntry{}, nil
		}
		w, err := partyOf(v, n)
		return []WaitlistEntry{w}, err
	}, err)
}

// Waitlist lists the parties who wait for seats of an event, or have waited for some. Errors: ErrUnknownEvent,
// *InvalidError, read errors.
func (eng *Engine) Waitlist(ctx context.Context, q WaitlistQuery) (WaitlistPage, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(q.EventID),
		input.PageLimit(&q.Limit), input.OneOf("status", q.Status, WaitWaiting, WaitOffered, WaitBooked, WaitLapsed, WaitLeft))
	if err != nil {
		return WaitlistPage{}, err
	}

	// The cursor is the number of the last party that was scanned, sealed for this query.
	scope := []string{"waitlist", ref.ID, string(q.Status)}
	after := uint32(0)
	if q.After != "" {
		b, ok := publicid.OpenPosition(q.After, scope...)
		if !ok || len(b) != 4 {
			return WaitlistPage{}, input.ErrCursor
		}
		after = binary.BigEndian.Uint32(b)
	}

	// The lock is released between batches, and only the first waits for the replica to be current.
	page := WaitlistPage{Items: []WaitlistEntry{}}
	more := true
	reader := txn.Fresh
	for more && page.Next == "" {
		if err := reader.View(ctx, ref, func(v txn.View) error {
			found := v.Office.Parties(v.No, after, input.MaxPage)
			more = len(found) == input.MaxPage
			for _, p := range found {
				expireAfterSale(v, &p)
				if q.Status == "" || waitStatus[p.Status] == q.Status {
					if len(page.Items) == q.Limit {
						page.Next = publicid.SealPosition(binary.BigEndian.AppendUint32(nil, after), scope...)
						break
					}
					page.Items = append(page.Items, waitlistEntry(v.Event, &p))
				}
				after = p.Number
			}
			return nil
		}); err != nil {
			return WaitlistPage{}, err
		}
		reader = txn.AsIs
	}
	return page, nil
}

// partyID resolves an entry's id. The log calls an entry a party.
func partyID(id string) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (*catalog.Event, uint32, error) {
		if id == "" {
			return nil, 0, input.Missing(publicid.Party.Field(), ErrUnknownEntry)
		}
		raw, ok := publicid.Parse(publicid.Party, id)
		ref, err := c.Owner(ctx, raw.Group, raw.Event, ok, ErrUnknownEntry)
		if err != nil {
			return nil, 0, err
		}

		// An id that was not made with the party's own cipher is forged.
		return ref, raw.Number, txn.Read(ctx, ref, func(v txn.View) error {
			party, found := v.Office.Party(v.No, raw.Number)
			if !found {
				return ErrUnknownEntry
			}
			cipher := v.Ciphers.At(party.FirstHold, party.Salt)
			if !raw.MadeWith(&cipher) {
				return ErrUnknownEntry
			}
			return nil
		})
	}
}

func localParty(ctx context.Context, ref *catalog.Event, n uint32) (WaitlistEntry, error) {
	return txn.Get(ctx, ref, func(v txn.View) (WaitlistEntry, error) { return partyOf(v, n) })
}

func partyOf(v txn.View, n uint32) (WaitlistEntry, error) {
	p, found := v.Office.Party(v.No, n)
	if !found {
		return WaitlistEntry{}, ErrUnknownEntry
	}
	expireAfterSale(v, &p)
	return waitlistEntry(v.Event, &p), nil
}

// expireAfterSale corrects the stored status, because no log entry marks the end of a sale.
func expireAfterSale(v txn.View, p *boxoffice.Party) {
	if p.Status == boxoffice.PartyWaiting && v.Inventory().SaleOver(v.Now) {
		p.Status = boxoffice.PartyLapsed
	}
}

func waitlistEntry(ref *catalog.Event, party *boxoffice.Party) WaitlistEntry {
	ciphers := ref.Ciphers.At(party.FirstHold, party.Salt)
	entry := WaitlistEntry{
		EntryID: ciphers.ID(publicid.Party, ref.Group, ref.No, party.Number), EventID: ref.ID, HolderID: party.Holder,
		Quantity: int(party.Wish.Quantity), Apart: party.Wish.Apart, Accessible: int(party.Wish.Accessible), Companion: int(party.Wish.Companion),
		Status: waitStatus[party.Status], JoinedAt: unixMilli(party.JoinedAt), Tickets: entryTickets(party), Choices: entryChoices(ref, party), Email: party.Contact.Email,
	}
	if party.Wish.Category > 0 {
		entry.Category = ref.Chart.Chart().Categories[party.Wish.Category-1].Name
	}
	if party.Status == boxoffice.PartyWaiting {
		entry.Ahead = &party.Ahead
	}
	if party.Hold > 0 {
		entry.HoldID = ref.HoldID(party.Hold)
	}
	if party.Expires > 0 {
		entry.ExpiresAt = unixMilli(party.Expires)
	}
	if party.Booking > 0 {
		entry.BookingID = ref.BookingID(party.Booking)
	}
	return entry
}

func entryTickets(party *boxoffice.Party) *EntryTickets {
	tickets := EntryTickets{TypesDropped: party.TypesLost}
	switch {
	case party.Terms.Voucher == "" && len(party.Terms.Types) == 0 && !party.TypesLost:
		return nil
	case party.Terms.Voucher == "":
	case party.Hold == 0:
		tickets.Voucher = VoucherPending
	case party.VoucherLost:
		tickets.Voucher = VoucherRejected
	default:
		tickets.Voucher = VoucherApplied
	}
	for _, typed := range party.Terms.Types {
		if tickets.Types == nil {
			tickets.Types = make(map[string]int)
		}
		tickets.Types[typed.Name] += int(typed.Count)
	}
	return &tickets
}
