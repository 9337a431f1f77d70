package webhooks

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file reads a group's feed, and names its entries. The feed lists the changes of bookings and the news of events, each with a
// rising sequence number, Seq. A "view" is one reader's filter on the feed, and an Entry is a change with the id and the type that
// receivers see.

// Feed identifies the feed of one group.
type Feed struct {
	Group int
	Era   uint64        // changes after a restore from a backup
	key   shard.FeedKey // hides sequence numbers from readers who may see only some events
	past  *shard.PastEra
}

func feedOf(group int, s *shard.State) Feed {
	return Feed{group, s.FeedEra(), s.FeedKey(), s.PastEras()}
}

// view filters a group's feed to the events in a scope. Use it from one goroutine.
type view struct {
	scope   *access.Identity
	events  shard.EventSet
	scanned uint64 // up to this Seq the feed has nothing more for the reader
	past    shard.PastChanges
}

// maxLoads limits how often lockPage loads evicted events for one page, which further evictions and late changes can keep outdating.
// After that, read decodes the events under the lock.
const maxLoads = 8

// lockPage calls read under the replica's lock. Before that, and without the lock, it loads the evicted events that the page after seq
// needs. read may then call v.after with the same arguments.
func (v *view) lockPage(g *raftfsm.Group, seq uint64, limit int, read func(*shard.State)) error {
	for loads := 0; ; loads++ {
		ready := false
		err := g.View(func(s *shard.State) {
			v.addEvents(s)
			ready = v.past.Prepare(s, v.events, seq, limit) || loads == maxLoads
			if ready {
				read(s)
			}
		})
		if ready || err != nil {
			return err
		}
		v.past.Load()
	}
}

// lockNext prepares the page that v.next will read, and calls read under the replica's lock.
func (v *view) lockNext(g *raftfsm.Group, seq uint64, limit int, read func(*shard.State)) error {
	return v.lockPage(g, max(seq, v.scanned), limit, read)
}

// next appends up to limit changes after seq, which must not be less than in the previous call.
func (v *view) next(s *shard.State, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	had := len(buf)
	buf = v.after(s, max(seq, v.scanned), limit, buf)
	if len(buf) == had {
		v.scanned = max(v.scanned, s.FeedEnd())
	}
	return buf
}

// after appends up to limit changes after any seq.
func (v *view) after(s *shard.State, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	v.addEvents(s)
	return s.FeedWith(&v.past, v.events, seq, limit, buf)
}

// addEvents adds the group's new events to those of the view.
func (v *view) addEvents(s *shard.State) {
	for no := len(v.events); no < s.Events() && v.scope.Limited(); no++ {
		v.events = append(v.events, v.scope.Reaches(s.Facts(uint32(no)).ID))
	}
}

// firstChange returns the first change after seq in a view of a group that matches, or nil. It locks the replica for one page at
// a time.
func (o *Outbox) firstChange(group int, v *view, seq uint64, matches func(*inventory.FeedEntry) bool) (*inventory.FeedEntry, error) {
	var page []inventory.FeedEntry
	for {
		err := v.lockPage(o.Replicas.Reader(group), seq, pageSize, func(s *shard.State) { page = v.after(s, seq, pageSize, page[:0]) })
		if err != nil || len(page) == 0 {
			return nil, err
		}
		for i := range page {
			seq = page[i].Seq
			if matches(&page[i]) {
				return &page[i], nil
			}
		}
	}
}

// Entry is a change in the feed of one group.
type Entry struct {
	Feed
	inventory.FeedEntry
}

// messageID identifies a change. It is the same for every reader and every attempt, also after a restore. The ids of one
// booking increase in byte order until a restore. It has one of two forms:
//
//	group,            era (8 bytes),  Seq (8)                    before the feed had its key
//	group | keyedID, time (6), MAC of era and Seq (10)   once the feed has its key
//
// The second form does not reveal how many changes other organizers have, and is unique across installations.
type messageID [17]byte

const (
	messagePrefix = "msg_"
	keyedID       = 0x80
)

func (e *Entry) id() (id messageID) {
	id[0] = byte(e.Group)
	binary.BigEndian.PutUint64(id[1:], e.past.EraOf(e.Seq, e.Era))
	binary.BigEndian.PutUint64(id[9:], e.Seq)
	if !e.key.Covers(e.Seq) {
		return id
	}
	mac := hmac.New(sha256.New, e.key.Secret[:])
	mac.Write(id[:])
	id[0] |= keyedID
	binary.BigEndian.PutUint64(id[1:], uint64(e.At)<<16)
	copy(id[7:], mac.Sum(nil))
	return id
}

// ID returns the change's id.
func (e *Entry) ID() string { return e.id().String() }

func (id messageID) group() int { return int(id[0] &^ keyedID) }

func (id messageID) String() string { return messagePrefix + publicid.Encoding.EncodeToString(id[:]) }

// parseMessageID reverses messageID.String.
func parseMessageID(text string) (id messageID, ok bool) {
	b, err := publicid.Encoding.DecodeString(strings.TrimPrefix(text, messagePrefix))
	copy(id[:], b)
	return id, err == nil && id.String() == text && [8]byte(id[9:]) != [8]byte{}
}

var typeNames = map[inventory.ChangeKind]string{
	inventory.ChangeBooked:      "booking.created",
	inventory.ChangeCaptured:    "booking.captured",
	inventory.ChangeCancelled:   "booking.cancelled",
	inventory.ChangeTrimmed:     "booking.seats_cancelled",
	inventory.ChangeRefunded:    "booking.refunded",
	inventory.ChangeUncollected: "booking.uncollected",
	inventory.ChangeMoved:       "booking.moved",
	inventory.ChangeDetails:     "booking.changed",
	inventory.ChangeCheckedIn:   "booking.checked_in",
	inventory.ChangeImported:    "booking.imported",
	inventory.ChangeResale:      "booking.resale",
	inventory.ChangeDisputed:    "booking.disputed",

	inventory.NewsEventChanged:   "event.changed",
	inventory.NewsEventCancelled: "event.cancelled",
	inventory.NewsEventEnded:     "event.ended",
	inventory.NewsEventDeleted:   "event.deleted",
	inventory.NewsOffered:        "waitlist.offered",
	inventory.NewsAdmitted:       "queue.admitted",
}

// Type returns the name of the kind of change in the API.
func (e *Entry) Type() string { return typeNames[e.Kind] }
