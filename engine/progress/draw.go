package progress

import (
	"encoding/binary"
	"net/url"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/publicid"
)

// ChunkTickets is how many queue tickets a chunk of the draw's published result covers. A chunk lists the drawn positions in the
// order of the tickets' numbers, as big-endian uint32s.
const ChunkTickets = 1024

// TicketNumber returns the number in the id of a queue ticket, from 1. It does not verify the id.
func TicketNumber(ticket string) (n uint32, ok bool) {
	id, ok := publicid.Parse(publicid.QueueTicket, ticket)
	return id.Number, ok && id.Number > 0
}

// ChunkOf returns the chunk that covers ticket n, from 0.
func ChunkOf(n uint32) int { return int((n - 1) / ChunkTickets) }

// ChunkPath returns the URL path of the chunk that covers ticket n, or "" if no draw is published. Use it only for a position in the
// lobby that has the document's Epoch: after a restore, the number may be somebody else's.
func (d *Document) ChunkPath(n uint32) string {
	if d.DrawID == "" || len(d.Nights) == 0 {
		return ""
	}
	return "/v1/events/" + url.PathEscape(d.Nights[0].EventID) + "/room/draw/" + d.DrawID + "/" + strconv.Itoa(ChunkOf(n))
}

// DrawnPlace returns Ticket.Drawn of ticket n from the chunk that covers it, or 0 if the ticket took no part in the draw.
func DrawnPlace(chunk []byte, n uint32) int {
	at := 4 * int((n-1)%ChunkTickets)
	if at+4 > len(chunk) {
		return 0
	}
	return int(binary.BigEndian.Uint32(chunk[at:]))
}
