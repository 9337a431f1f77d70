package tickets

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/internal/keyboard"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A pass consists of its "position" among the booking's passes and its "issue", which rises when the passes are replaced. Each
// night has its own booking record, with a ticket for the pass. A ticket that is reissued alone gets a higher issue too, and
// boxoffice.IsPassIssue tells the two kinds apart. A ticket's Reissue is the issue of its present code. Codes below its Revoked
// were already invalid before the last reissue.

// PassAudience is Payload.EventID of a pass. It is no event's id, so a scanner that does not know passes rejects them.
const PassAudience = "season"

// Why a pass does not admit to one of its nights. The values are in the API.
const (
	PassListed    = "listed"
	PassResold    = "resold"
	PassExchanged = "exchanged"
	PassCancelled = "cancelled"
	PassReissued  = "reissued"
	PassReplaced  = "replaced"
)

var errOtherNight = fmt.Errorf("%w: the pass does not include this one", ErrForeign)

// PassID returns the id of the pass in a text, without verifying it.
func PassID(text string) (id string, ok bool) {
	text, _ = keyboard.Recover(strings.TrimSpace(text))
	id = strings.ToLower(text)
	if strings.Contains(text, ".") {
		id, _ = signedTicketID(text)
	}
	_, ok = publicid.ParsePass(id)
	if !ok {
		return "", false
	}
	return id, true
}

// PassHash returns the hash by which a door list identifies a pass without revealing its id.
func PassHash(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:16])
}

// ResolvePass returns the ticket that a result of FindPass stands for in the view's event. A refusal is not final: the state
// machine still accepts a retried scan, an exit, and a scan that was made while the code was valid.
func ResolvePass(v txn.View, pass boxoffice.TicketRef) (t boxoffice.TicketRef, refusal string, _ error) {
	booking, err := recordOfPass(v, pass)
	if booking == 0 {
		return t, "", cmp.Or(err, errOtherNight)
	}
	night, err := NightOf(v, booking)
	scanned := boxoffice.PassWith(pass.Code)
	if scanned.Position >= len(night.Indexes) || night.Indexes[scanned.Position] < 0 {
		return t, "", cmp.Or(err, errOtherNight)
	}
	refusal = night.Refusal(scanned)

	// Replacing the passes raises the issue of their tickets, except on nights that are long over. So a pass that is newer than
	// its ticket means that a restore has lost the replacement.
	isNewerThanTicket := refusal == "" && scanned.Issue > night.Ticket(scanned).Reissue
	if isNewerThanTicket && v.Inventory().WasRestored() && !LongOver(v) {
		return t, "", lostError{boxoffice.ErrTicketEnded}
	}
	return boxoffice.TicketRef{Event: v.No, Booking: booking, Code: night.List.CodeFor(night.Indexes[scanned.Position], scanned)}, refusal, nil
}

// recordOfPass returns the pass's booking record in the view's event, or 0.
func recordOfPass(v txn.View, pass boxoffice.TicketRef) (uint32, error) {
	if pass.Booking > v.Seats().Event(pass.Event).Bookings() {
		return 0, boxoffice.ErrTicketEnded // this replica is behind
	}
	return recordOn(v, boxoffice.OrderAt{Event: pass.Event, Booking: pass.Booking}), nil
}

// saleTerms returns the terms of a record's original sale, which are stored by hold.
func saleTerms(v txn.View, booking uint32) boxoffice.PriceTerms {
	return v.Office.PriceTerms(v.No, cmp.Or(v.Office.Tickets(v.No, booking).SoldAs, v.Inventory().Booking(booking).Hold))
}

// PackageOf returns the package or span that a booking was sold in, or nil.
func PackageOf(ctx context.Context, first *catalog.Event, booking uint32) (share *boxoffice.PackageShare, _ error) {
	err := txn.Read(ctx, first, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return inventory.ErrUnknownBooking
		}
		share = saleTerms(v, booking).Package
		return nil
	})
	return share, err
}

// LongOver reports whether replacing passes leaves a night's tickets alone, since a change would reload it from the archive.
func LongOver(v txn.View) bool {
	weekAgo := v.Now - (7 * 24 * time.Hour).Milliseconds()
	return v.Offsale != 0 && max(v.Offsale, v.Settings.EndOfDay().UnixMilli()) < weekAgo
}

// Night links a booking's tickets on one night to its passes. It is valid as long as its view.
type Night struct {
	List    boxoffice.TicketList
	Indexes []int // by pass position: the index in List, or -1 if the night has no ticket for that pass

	v       txn.View
	booking uint32
}

// NightOf returns an empty Night unless the record belongs to a package or a span.
func NightOf(v txn.View, booking uint32) (Night, error) {
	terms := saleTerms(v, booking)
	added := v.Office.OnPasses(v.No, booking) // by pass position: 1 + the index of a ticket that a change of the stay added, or 0
	if terms.Package == nil && len(added) == 0 {
		return Night{}, nil
	}
	all, err := billing.Tickets(v, booking)
	if err != nil {
		return Night{}, err
	}
	sale, err := v.PricesAt(terms.Hold)
	if err != nil {
		return Night{}, err
	}

	// The passes stand for the tickets of the original sale.
	night := Night{List: all.List, v: v, booking: booking}
	for i, t := range night.List {
		if !t.Arrived() {
			night.Indexes = append(night.Indexes, i)
		}
	}
	// Positions follow the seat ids at the time of the sale. Nights may number their seats differently, and rename them later, so
	// only those ids are the same on all nights.
	soldAs := func(i int) (id string, ordinal uint32) {
		if area, ordinal, ok := inventory.SplitCode(night.List[i].Key); ok {
			return sale.Chart.Areas()[area].AreaID, ordinal
		}
		return sale.Chart.ID(night.List[i].Key), 0
	}
	slices.SortFunc(night.Indexes, func(i, j int) int {
		a, nthA := soldAs(i)
		b, nthB := soldAs(j)
		return cmp.Or(strings.Compare(a, b), cmp.Compare(nthA, nthB))
	})

	// A change of the stay may have given the passes new tickets.
	for position, ticket := range added {
		if position == len(night.Indexes) {
			night.Indexes = append(night.Indexes, -1)
		}
		if ticket != 0 {
			night.Indexes[position] = int(ticket) - 1
		}
	}
	return night, nil
}

func (n *Night) Tickets(yield func(position int, t *boxoffice.Ticket) bool) {
	for position, i := range n.Indexes {
		if i >= 0 && !yield(position, &n.List[i]) {
			return
		}
	}
}

// PositionOf returns the position of the pass for List[index], or -1.
func (n *Night) PositionOf(index int) int { return slices.Index(n.Indexes, index) }

func (n *Night) Issue() (issue uint32) {
	for _, t := range n.Tickets {
		for _, known := range [...]uint32{t.Revoked, t.Reissue} {
			if boxoffice.IsPassIssue(known) {
				issue = max(issue, known)
			}
		}
	}
	return issue
}

// Ticket returns the ticket for a pass, which the night must have.
func (n *Night) Ticket(p boxoffice.Pass) *boxoffice.Ticket { return &n.List[n.Indexes[p.Position]] }

// Refusal returns one of the Pass constants, or "" if the pass admits. The reissue of a single ticket matters only while that
// ticket is valid.
func (n *Night) Refusal(p boxoffice.Pass) string {
	isReplacedBy := func(issue uint32) bool { return p.Issue < issue && boxoffice.IsPassIssue(issue) }
	switch t := n.Ticket(p); {
	case n.v.Inventory().Booking(n.booking).State != inventory.BookingBooked, n.v.Office.IsCancelled(n.v.No):
		return PassCancelled
	case isReplacedBy(t.Reissue), isReplacedBy(t.Revoked):
		return PassReplaced
	case t.Ended:
		return n.whyEnded(n.Indexes[p.Position])
	case p.Issue < t.Reissue:
		return PassReissued
	}
	return ""
}

func (n *Night) whyEnded(index int) string {
	for _, r := range n.v.Office.Resales(n.v.No, n.booking) {
		switch {
		case int(r.Ticket) != index+1: // the resale is of another ticket; Ticket counts from 1
		case r.Status == boxoffice.ResaleOpen:
			return PassListed
		case r.Status == boxoffice.ResaleSold:
			return PassResold
		}
	}

	// The state records an exchange for a whole night, so a cancelled ticket of that night is reported as exchanged too.
	at := n.v.Seats().NightOf(n.v.No, n.booking)
	exchanged := at.End == shard.NightExchanged
	for e := range n.v.Office.Journal(at.Event, at.Booking) {
		if e.Kind == shard.JournalTransferOut && e.Night == at.Index {
			exchanged = true
		}
	}
	if exchanged {
		return PassExchanged
	}
	return PassCancelled
}

// Passes yields the present passes of the night's tickets, and those that they replaced.
func (n *Night) Passes(yield func(id string, p boxoffice.Pass) bool) {
	if len(n.Indexes) == 0 {
		return
	}
	first := orderRecordOf(n.v, n.booking)
	e := n.v.Seats().Event(first.Event)
	ciphers, _ := publicid.NewCiphers(e.Secret(), e.Eras()) // the keys have a valid size
	for position, t := range n.Tickets {
		for _, issue := range slices.Compact([]uint32{t.Reissue, t.Revoked}) {
			p := boxoffice.Pass{Position: position, Issue: issue}
			if boxoffice.IsPassIssue(issue) && !yield(ciphers.Pass(n.v.Group, first.Event, first.Booking, p.Code()), p) {
				return
			}
		}
	}
}
