package checkout

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
)

// ListDisputes returns a page of disputes, the oldest first. Disputes are rare, so it reads all of them.
func (s *Service) ListDisputes(ctx context.Context, q *ledger.DisputeQuery) (page ledger.DisputePage, err error) {
	const list = "disputes"
	after, ok := publicid.OpenPosition(q.After, list)
	if !ok && q.After != "" {
		return page, input.ErrCursor
	}
	if err := checkStatus(q.Status); err != nil {
		return page, err
	}

	type listed struct {
		dispute.Record
		shown    uint32 // the booking that callers see
		group    int
		position string // sorts by age, and says nothing about other organizers' disputes
	}
	var onlyEvent *catalog.Event
	if q.EventID != "" {
		onlyEvent, _ = s.Catalog.Event(ctx, q.EventID) // an unknown event has no disputes, and a halted group makes the page incomplete
	}
	var found []listed
	page.Incomplete, err = s.Replicas.EachRunningGroup(ctx, func(group int) error {
		return s.Replicas.Reader(group).View(func(st *shard.State) {
			for _, r := range st.Disputes().All() {
				if !matchesQuery(st, group, r, q, onlyEvent) {
					continue
				}
				if at := positionOf(r, st.Facts(r.Event).ID); at > string(after) {
					found = append(found, listed{Record: *r, shown: cmp.Or(st.PaidFor(r.Event, r.Booking), r.Booking), group: group, position: at})
				}
			}
		})
	})
	if err != nil {
		return page, err
	}

	slices.SortFunc(found, func(a, b listed) int { return strings.Compare(a.position, b.position) })
	if len(found) > q.Limit {
		found = found[:q.Limit]
		page.Next = publicid.SealPosition([]byte(found[q.Limit-1].position), list)
	}
	page.Items = make([]ledger.Dispute, len(found))
	for i, f := range found {
		ref, err := s.Catalog.ByNumber(ctx, f.group, f.Event)
		if err != nil {
			return ledger.DisputePage{}, err
		}
		page.Items[i] = DescribeDispute(ref, f.shown, &f.Record)
	}
	return page, nil
}

func matchesQuery(st *shard.State, group int, r *dispute.Record, q *ledger.DisputeQuery, onlyEvent *catalog.Event) bool {
	eventID := st.Facts(r.Event).ID
	if !q.Scope.Reaches(eventID) {
		return false
	}
	if q.Status != "" && r.Status != disputeStatuses[q.Status] {
		return false
	}
	return q.EventID == "" || q.EventID == eventID || hasPartIn(st, group, r, onlyEvent)
}

// hasPartIn reports whether a dispute is about a bundle that includes event, which may be nil.
func hasPartIn(st *shard.State, group int, r *dispute.Record, event *catalog.Event) bool {
	if event == nil || r.Booking == 0 {
		return false
	}
	b := st.BundleOf(r.Event, cmp.Or(st.PaidFor(r.Event, r.Booking), r.Booking))
	return slices.ContainsFunc(b.Parts, func(p shard.Part) bool { return cmp.Or(int(p.Group), group) == event.Group && p.Event == event.No })
}

func positionOf(r *dispute.Record, eventID string) string {
	id, paid := input.Fingerprint("dispute", eventID, r.ID), input.Fingerprint(r.PaymentID, strconv.Itoa(int(r.Booking)))
	return string(slices.Concat(binary.BigEndian.AppendUint64(nil, uint64(r.OpenedAt)), id[:8], paid[:8]))
}
