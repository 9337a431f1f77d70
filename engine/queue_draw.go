package engine

import (
	"context"
	"encoding/csv"
	"encoding/hex"
	"io"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/waitroom"
)

// This file publishes the draw of a waiting room. Buyers who come before the opening wait in the lobby, and the draw then puts these
// entrants in a random order that anyone can verify.
//
// A room has a general line, and may have one more line for each channel, a set of reserved seats. Each line has its own draw, and
// in the code each is a room of its own.

// Draw has the public data of a waiting room's draw, with which anyone can verify it: Commitment is SHA-256(Seed), and
// Digest is the SHA-256 of all entrants' 16 bytes in the order of WriteEntrants. Before the draw only Commitment is
// set.
type Draw struct {
	Commitment string     `json:"commitment"` // hex; public from the beginning
	Done       bool       `json:"done"`
	Seed       string     `json:"seed,omitempty"`    // hex
	Entropy    string     `json:"entropy,omitempty"` // hex; added when the lobby had closed. Draws from before cluster version 19 have none
	Digest     string     `json:"digest,omitempty"`  // hex
	Entrants   int        `json:"entrants"`          // how many took part
	At         *time.Time `json:"at,omitempty"`      // when the draw began
}

// DrawOf returns the draw of an event's waiting room. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read errors.
func (rooms *Rooms) DrawOf(ctx context.Context, eventID string) (Draw, error) {
	e := instanceOf(rooms.eng)
	_, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return Draw{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return Draw{}, err
	}
	var info waitroom.DrawInfo
	if err := room.View(func(r *waitroom.Room, _ int64) { info = r.Draw() }); err != nil {
		return Draw{}, err
	}
	draw := Draw{Commitment: hex.EncodeToString(info.Commitment[:]), Done: info.Done}
	if info.Done {
		at := unixMilli(info.At)
		draw.Seed = hex.EncodeToString(info.Seed[:])
		draw.Entropy = hex.EncodeToString(info.Entropy.Bytes())
		draw.Digest = hex.EncodeToString(info.Digest[:])
		draw.Entrants = int(info.Entrants)
		draw.At = &at
	}
	return draw, nil
}

// entrantsAtOnce is how many tickets are read under one lock of the room.
const entrantsAtOnce = 4096

// WriteEntrants writes the participants of the draw as CSV with a header line: entrant (hex of its 16
// bytes), tier, place. Rows are in the order of the tickets, which is also that of the draw's digest.
// Before the draw is done it returns ErrDrawNotDone.
func (rooms *Rooms) WriteEntrants(ctx context.Context, eventID string, w io.Writer) error {
	e := instanceOf(rooms.eng)
	if err := e.check(ctx); err != nil {
		return err
	}
	if w == nil {
		return input.Invalid("w", "is nil")
	}
	draw, err := e.Rooms().DrawOf(ctx, eventID)
	if err != nil {
		return err
	}
	if !draw.Done {
		return ErrDrawNotDone
	}
	_, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return err
	}

	// Copy the entrants in batches, so that the room is not locked while w is written. Entrants returns 0 after the last batch.
	out := csv.NewWriter(w)
	if err := out.Write([]string{"entrant", "tier", "place"}); err != nil {
		return err
	}
	batch := make([]waitroom.DrawEntry, 0, entrantsAtOnce)
	for next := uint32(1); next != 0; {
		if err := ctx.Err(); err != nil {
			return err
		}
		batch = batch[:0]
		if err := room.View(func(line *waitroom.Room, _ int64) {
			next = line.Entrants(next, entrantsAtOnce, func(entry waitroom.DrawEntry) { batch = append(batch, entry) })
		}); err != nil {
			return err
		}
		for _, entry := range batch {
			if err := out.Write([]string{hex.EncodeToString(entry.ID[:]), room.Tier(entry.Lane), strconv.Itoa(int(entry.Ordinal))}); err != nil {
				return err
			}
		}
	}
	out.Flush()
	return out.Error()
}
