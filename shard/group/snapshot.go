package group

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/waitroom"
)

// Freeze returns the present state. Revoked keys, rooms and office follow the seats in the snapshot only if they are not
// empty, so that releases that do not know them can read the other snapshots.
func (g *Group) Freeze() io.WriterTo {
	z := &frozen{state: g.State.Freeze()}
	if !g.revoked.Empty() {
		z.parts = append(z.parts, g.revoked)
	}
	switch {
	case g.Rooms.Len() == 0:
	case g.State.CopiesHistory():
		z.parts = append(z.parts, g.Rooms.FreezeWithBlocks(g.State.ArchiveTo().InMemory(), g.State.IsHistory))
	default:
		z.parts = append(z.parts, g.Rooms.Freeze())
	}
	if !g.Office.Empty() {
		z.parts = append(z.parts, g.Office.Freeze())
	}
	return z
}

type frozen struct {
	state *shard.Frozen
	parts []io.WriterTo // what follows the seats
}

// WriteTo writes the snapshot.
func (z *frozen) WriteTo(w io.Writer) (int64, error) {
	n, err := z.state.WriteTo(w)
	for _, part := range z.parts {
		if err != nil {
			return n, err
		}
		var more int64
		more, err = part.WriteTo(w)
		n += more
	}
	return n, err
}

// Restore replaces the state by a snapshot's, see shard.Restore. On an error the state stays as it was.
func (g *Group) Restore(r io.Reader, archive frame.Archive, archiveAfter int64) error {
	s, err := shard.Restore(r, archive, archiveAfter)
	if err != nil {
		return err
	}
	rest := bufio.NewReader(r) // buffered, to look ahead
	var revoked apikey.Revoked
	if nextPartIs(rest, apikey.Magic) {
		revoked, err = apikey.Restore(rest)
		if err != nil {
			return err
		}
	}
	rooms, err := restoreRooms(rest, s)
	if err != nil {
		return err
	}
	office, err := restoreOffice(rest, s)
	if err != nil {
		return err
	}
	next := join(s, rooms, office)
	next.revoked = revoked
	if err := cmp.Or(next.checkEvents(), next.checkOffers()); err != nil {
		return fmt.Errorf("%w: %w", waitroom.ErrBadSnapshot, err)
	}
	for no := range uint32(rooms.Len()) {
		next.followRoom(no)
		next.keepIndexed(no)
	}
	*g = next
	return nil
}

// restoreRooms reads the rooms that follow the seats in a snapshot, if there are any.
func restoreRooms(rest *bufio.Reader, s *shard.State) (*waitroom.Rooms, error) {
	none, err := atEnd(rest)
	none = none || nextPartIs(rest, boxoffice.Magic)
	if none || err != nil {
		return waitroom.New(seatsView{s}), err
	}
	rooms, err := waitroom.Restore(rest, seatsView{s}, s.ArchiveTo(), s.Archived)
	if err == nil && rooms.Len() == 0 {
		err = fmt.Errorf("%w: it has no waiting rooms", waitroom.ErrBadSnapshot)
	}
	return rooms, err
}

// restoreOffice reads the rest of a snapshot: the office, or nothing.
func restoreOffice(rest *bufio.Reader, s *shard.State) (*boxoffice.Office, error) {
	switch end, err := atEnd(rest); {
	case err != nil:
		return nil, err
	case end:
		return boxoffice.New(s), nil
	case !nextPartIs(rest, boxoffice.Magic):
		return nil, fmt.Errorf("%w: it has trailing data", waitroom.ErrBadSnapshot)
	}
	office, err := boxoffice.Restore(rest, s)
	if err != nil {
		return nil, err
	}
	if office.Empty() {
		return nil, fmt.Errorf("%w: it is empty", boxoffice.ErrBadSnapshot)
	}
	end, err := atEnd(rest)
	if err == nil && !end {
		err = fmt.Errorf("%w: it has trailing data", boxoffice.ErrBadSnapshot)
	}
	return office, err
}

// nextPartIs reports whether the next part of the snapshot begins with magic, after its first frame's kind and length.
func nextPartIs(r *bufio.Reader, magic string) bool {
	const head = 5
	next, _ := r.Peek(head + len(magic)) // input that is too short is not that part
	return len(next) > head && string(next[head:]) == magic
}

func atEnd(r *bufio.Reader) (bool, error) {
	_, err := r.Peek(1)
	if errors.Is(err, io.EOF) {
		return true, nil
	}
	return false, err
}
