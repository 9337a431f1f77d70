package webhooks

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Mail that the server has rejected or deferred is kept in a list of dead letters, which the venues of a Raft group share. This file
// makes room when that list is full: the venue with the most dead letters loses the one that would be missed least. A letter is
// identified by Seq, its change's number in the feed.
//
// A message is "deferred" if its rejection was temporary, so that it is still retried. The mail's "position" is the Seq up to which
// all mail is settled.

// worth says how much a dead letter would be missed.
type worth uint8

const (
	worthHopeless     worth = iota // it was rejected, or deferred for long
	worthNews                      // an offer, admission or renewal, which no booking's mail log records
	worthOrder                     // it is about a booking
	worthHopelessPaid              // paid tickets that were rejected or deferred for long; staff can still correct the address
	worthPaid                      // paid tickets that may still be delivered; they are never dropped
)

// makeRoomForMail makes room for a new dead letter, whose last attempt had the given status. room is true if the list has room now.
// dropped is true if the new letter was itself dropped as the least missed. Both are false if nothing could be dropped.
func (d *delivery) makeRoomForMail(ctx context.Context, change *inventory.FeedEntry, status uint16) (room, dropped bool) {
	// If the list is full, choose a victim among its letters and the new one.
	var victim uint64
	reader := d.outbox.Replicas.Reader(d.group)
	incoming := shard.AsideInfo{FeedEntry: *change, Since: reader.Now(), Status: status}
	_ = reader.ViewOffice(func(o *boxoffice.Office) { // a halted replica has no room
		room = o.Seats().AsideCount(MailSubscriber) < shard.MaxAside
		if !room {
			victim = d.leastMissed(o, append(slices.Collect(o.Seats().AsideChanges(MailSubscriber)), incoming))
		}
	})
	if room {
		return true, false
	}
	switch victim {
	case 0: // no letter may be dropped
		if !d.to.reportedFull[d.group].Swap(true) {
			d.to.alert("usher: the dead-letter list of mail is full of deferred tickets, so later failures wait unlisted.", d.to.remedy(), "group", d.group)
		}
		return false, false
	case change.Seq: // drop the new letter, by moving the position past it without listing it
		_, err := d.writeToLog(ctx, &shard.Deliver{Subscriber: MailSubscriber, Seq: victim})
		return false, err == nil
	}

	// Drop an older letter from the list.
	_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: MailSubscriber, Seq: victim, Step: shard.AsideDrop})
	return err == nil, false
}

// leastMissed chooses a letter to drop, from the venue that has the most. It returns the Seq of that venue's oldest letter of the
// least worth, or 0 if all of them are worthPaid.
func (d *delivery) leastMissed(o *boxoffice.Office, letters []shard.AsideInfo) (seq uint64) {
	byVenue := make(map[string][]*shard.AsideInfo)
	for i := range letters {
		venue := access.VenueOf(o.Seats().Facts(letters[i].Event).ID)
		byVenue[venue] = append(byVenue[venue], &letters[i])
	}
	largest := slices.MaxFunc(slices.Sorted(maps.Keys(byVenue)), func(a, b string) int { return cmp.Compare(len(byVenue[a]), len(byVenue[b])) })
	least := worthPaid
	for _, a := range byVenue[largest] {
		if w := d.worthOf(o, a); w < least {
			least = w
			seq = a.Seq
		}
		if least == worthHopeless {
			break
		}
	}
	return seq
}

// worthOf rates a dead letter. A letter is hopeless if it was rejected permanently and is not queued for a retry, or if it still
// failed long after its change.
func (d *delivery) worthOf(o *boxoffice.Office, a *shard.AsideInfo) worth {
	paid := d.outbox.RankMail(o, &a.FeedEntry) == RankPaid
	isRejected := !RetriesMail(int(a.Status)) && !a.Retry
	hopeless := isRejected || ageAtFailure(a) > mailHopelessAfter
	switch {
	case paid && hopeless:
		return worthHopelessPaid
	case paid:
		return worthPaid
	case hopeless:
		return worthHopeless
	case isUnlogged(a.Kind):
		return worthNews
	}
	return worthOrder
}
