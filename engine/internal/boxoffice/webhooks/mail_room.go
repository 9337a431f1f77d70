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

type worth uint8

const (
	worthHopeless worth = iota // it was rejected, or deferred for long
	worthNews                  // it is unlogged
	worthOrder
	worthHopelessPaid // staff can still correct the address
	worthPaid         // never dropped
)

// makeRoomForMail makes room in the full list of dead letters, which a group's venues share. dropped is true if the new letter
// was itself dropped. Both results are false if nothing could be.
func (d *delivery) makeRoomForMail(ctx context.Context, change *inventory.FeedEntry, status uint16) (room, dropped bool) {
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
	case change.Seq: // drop the new letter by moving the position past it
		_, err := d.writeToLog(ctx, &shard.Deliver{Subscriber: MailSubscriber, Seq: victim})
		return false, err == nil
	}

	_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: MailSubscriber, Seq: victim, Step: shard.AsideDrop})
	return err == nil, false
}

// leastMissed returns the oldest letter of the least worth of the venue that has the most, or 0 if all of its letters are worthPaid.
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
