package group

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/waitroom"
)

// A snapshot has up to five sections, in this order: seats, revoked API keys, audit outbox, waiting rooms and box office. The
// last four are left out if unused, so that releases that do not know them can read the snapshot.

// Freeze captures the present state. The result can be written later, while the group goes on applying commands.
func (g *Group) Freeze() io.WriterTo {
	snapshot := &frozen{state: g.State.Freeze()}
	if !g.revoked.Empty() {
		snapshot.sections = append(snapshot.sections, g.revoked)
	}
	if g.outbox.End() > 0 {
		snapshot.sections = append(snapshot.sections, g.outbox)
	}
	switch {
	case g.Rooms.Len() == 0:
	case g.State.CopiesHistory(): // archived rooms may be included as stored blocks
		snapshot.sections = append(snapshot.sections, g.Rooms.FreezeWithBlocks(g.State.ArchiveTo().InMemory(), g.State.IsHistory))
	default:
		snapshot.sections = append(snapshot.sections, g.Rooms.Freeze())
	}
	if !g.Office.Empty() {
		snapshot.sections = append(snapshot.sections, g.Office.Freeze())
	}
	return snapshot
}

type frozen struct {
	state    *shard.Frozen
	sections []io.WriterTo
}

func (z *frozen) WriteTo(w io.Writer) (int64, error) {
	total, err := z.state.WriteTo(w)
	if err != nil {
		return total, err
	}
	for _, section := range z.sections {
		written, err := section.WriteTo(w)
		total += written
		if err != nil {
			return total, err
		}
	}
	return total, nil
}

// Restore replaces the state by that of a snapshot. After an error the state is as it was. archive and archiveAfter say where and
// how many ms after the end of their sale events are archived; shard.Restore has the details.
func (g *Group) Restore(r io.Reader, archive frame.Archive, archiveAfter int64) error {
	seats, err := shard.Restore(r, archive, archiveAfter)
	if err != nil {
		return err
	}
	rest := bufio.NewReader(r)
	var revoked apikey.Revoked
	if nextSectionIs(rest, apikey.Magic) {
		revoked, err = apikey.Restore(rest)
		if err != nil {
			return err
		}
	}
	var outbox audit.Outbox
	if nextSectionIs(rest, audit.Magic) {
		outbox, err = audit.Restore(rest)
		if err != nil {
			return err
		}
	}
	rooms, err := restoreRooms(rest, seats)
	if err != nil {
		return err
	}
	office, err := restoreOffice(rest, seats)
	if err != nil {
		return err
	}

	next := join(seats, rooms, office)
	next.revoked = revoked
	next.outbox = outbox
	if err := cmp.Or(next.checkEvents(), next.checkOffers()); err != nil {
		return fmt.Errorf("%w: %w", waitroom.ErrBadSnapshot, err)
	}

	// Rebuild what a snapshot does not store.
	for room := range uint32(rooms.Len()) {
		next.followRoom(room)
		next.keepIndexed(room)
	}
	*g = next
	return nil
}

func restoreRooms(rest *bufio.Reader, seats *shard.State) (*waitroom.Rooms, error) {
	ended, err := atEnd(rest)
	hasNoRooms := ended || nextSectionIs(rest, boxoffice.Magic)
	if hasNoRooms || err != nil {
		return waitroom.New(seatsView{seats}), err
	}

	// Freeze never writes an empty section.
	rooms, err := waitroom.Restore(rest, seatsView{seats}, seats.ArchiveTo(), seats.Archived)
	if err == nil && rooms.Len() == 0 {
		err = fmt.Errorf("%w: it has no waiting rooms", waitroom.ErrBadSnapshot)
	}
	return rooms, err
}

func restoreOffice(rest *bufio.Reader, seats *shard.State) (*boxoffice.Office, error) {
	ended, err := atEnd(rest)
	switch {
	case err != nil:
		return nil, err
	case ended:
		return boxoffice.New(seats), nil
	case !nextSectionIs(rest, boxoffice.Magic):
		return nil, fmt.Errorf("%w: it has trailing data", waitroom.ErrBadSnapshot)
	}

	office, err := boxoffice.Restore(rest, seats)
	if err != nil {
		return nil, err
	}

	// Freeze writes no empty section, and nothing after this section.
	if office.Empty() {
		return nil, fmt.Errorf("%w: it is empty", boxoffice.ErrBadSnapshot)
	}
	ended, err = atEnd(rest)
	if err == nil && !ended {
		err = fmt.Errorf("%w: it has trailing data", boxoffice.ErrBadSnapshot)
	}
	return office, err
}

// nextSectionIs peeks at the magic in the next section's first frame.
func nextSectionIs(r *bufio.Reader, magic string) bool {
	const frameHead = 5
	next, _ := r.Peek(frameHead + len(magic))
	return len(next) > frameHead && string(next[frameHead:]) == magic
}

func atEnd(r *bufio.Reader) (bool, error) {
	_, err := r.Peek(1)
	if errors.Is(err, io.EOF) {
		return true, nil
	}
	return false, err
}
