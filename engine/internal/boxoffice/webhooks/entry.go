package webhooks

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

type Feed struct {
	Group int
	Era   uint64         // changes with a restore, which reuses sequence numbers
	key   shard.FeedKey  // hides sequence numbers from readers who may see only some events
	past  *shard.PastEra // the eras before restores, so that older changes keep their ids
}

func feedOf(group int, s *shard.State) Feed {
	return Feed{group, s.FeedEra(), s.FeedKey(), s.PastEras()}
}

type Entry struct {
	Feed
	inventory.FeedEntry
}

// messageID identifies a change. It is the same for every reader and every attempt, also after a restore. The ids of one
// booking increase in byte order until a restore. It has one of two forms:
//
//	before the feed had its key:  group (1 byte), era (8), Seq (8)
//	once the feed has its key:    group with the bit keyedID (1 byte), time (6), MAC of era and Seq (10)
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

	// The time is shifted into bytes 1 to 6, and the MAC fills the rest.
	mac := hmac.New(sha256.New, e.key.Secret[:])
	mac.Write(id[:])
	id[0] |= keyedID
	binary.BigEndian.PutUint64(id[1:], uint64(e.At)<<16)
	copy(id[7:], mac.Sum(nil))
	return id
}

func (e *Entry) ID() string { return e.id().String() }

func (id messageID) group() int { return int(id[0] &^ keyedID) }

func (id messageID) String() string { return messagePrefix + publicid.Encoding.EncodeToString(id[:]) }

// parseMessageID rejects other spellings of an id, and the Seq 0, which no change has.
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
	inventory.ChangeAssigned:    "booking.assigned",

	inventory.NewsEventChanged:   "event.changed",
	inventory.NewsEventCancelled: "event.cancelled",
	inventory.NewsEventEnded:     "event.ended",
	inventory.NewsEventDeleted:   "event.deleted",
	inventory.NewsStockChanged:   "stock.changed",
	inventory.NewsOffered:        "waitlist.offered",
	inventory.NewsAdmitted:       "queue.admitted",
}

func (e *Entry) Type() string { return typeNames[e.Kind] }
