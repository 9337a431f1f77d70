package client

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/waitroom"
)

// A waiting room's draw orders the people who came before the opening. Before the draw, the server publishes a commitment, the
// hash of a secret seed. Afterwards it publishes the seed, the entropy and the list of entrants, so that anyone can repeat the
// draw.

// DrawList is the published list of a draw.
type DrawList struct {
	Entrants  []waitroom.DrawEntry // in the order of the list; Verify overwrites each Ordinal
	Tiers     []string             // names by waitroom lane, in order of first appearance
	positions []uint32             // the entrants' positions as published
}

var drawColumns = []string{"entrant", "tier", "place"}

// ReadDrawList reads the CSV of GET /v1/events/{event_id}/room/entrants.
func ReadDrawList(r io.Reader, sizeHint int) (*DrawList, error) {
	in := csv.NewReader(r)
	in.ReuseRecord = true
	in.FieldsPerRecord = len(drawColumns)
	head, err := in.Read()
	if err != nil || !slices.Equal(head, drawColumns) {
		return nil, fmt.Errorf("line 1 is not %q: this is not the list of a draw: %w", drawColumns, cmp.Or(err, errNoDrawList))
	}
	sizeHint = min(max(sizeHint, 0), 1<<24) // the number may come from a server: limit the memory for it
	d := &DrawList{Entrants: make([]waitroom.DrawEntry, 0, sizeHint), positions: make([]uint32, 0, sizeHint)}
	for {
		fields, err := in.Read()
		if errors.Is(err, io.EOF) {
			return d, nil
		}
		if err == nil {
			err = d.add(fields)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d of the list: %w", len(d.Entrants)+2, err)
		}
	}
}

var errNoDrawList = errors.New("other columns")

func (d *DrawList) add(fields []string) error {
	id := fields[0]
	tier := fields[1]
	positionText := fields[2]

	e := waitroom.DrawEntry{}
	if len(id) != 2*len(e.ID) {
		return fmt.Errorf("entrant %q is not %d hex digits", id, 2*len(e.ID))
	}
	if _, err := hex.Decode(e.ID[:], []byte(id)); err != nil {
		return fmt.Errorf("entrant %q: %w", id, err)
	}
	lane := slices.Index(d.Tiers, tier)
	if lane < 0 {
		lane = len(d.Tiers)
		if lane > waitroom.MaxTiers {
			return fmt.Errorf("tier %q is one too many: at most %d are allowed", tier, waitroom.MaxTiers)
		}
		d.Tiers = append(d.Tiers, strings.Clone(tier)) // the field would keep its whole line in memory
	}
	position, err := strconv.ParseUint(positionText, 10, 32)
	if err != nil {
		return fmt.Errorf("place %q is not a number", positionText)
	}
	e.Lane = uint8(lane)
	e.Ordinal = uint32(position)
	d.Entrants = append(d.Entrants, e)
	d.positions = append(d.positions, e.Ordinal)
	return nil
}

// Verify replays the draw. It returns nil if the results are the published ones.
func (d *DrawList) Verify(draw *engine.Draw) error {
	if !draw.Done {
		return errors.New("the draw has not taken place yet")
	}

	var seed, commitment, digest, entropy [32]byte
	type field struct {
		name, text string
		to         *[32]byte
	}
	published := []field{{"seed", draw.Seed, &seed}, {"commitment", draw.Commitment, &commitment}, {"digest", draw.Digest, &digest}}
	if draw.Entropy != "" { // draws from before waitroom.EntropyVersion have none
		published = append(published, field{"entropy", draw.Entropy, &entropy})
	}
	for _, f := range published {
		raw, err := hex.DecodeString(f.text)
		if err != nil || len(raw) != len(f.to) {
			return fmt.Errorf("%s %q is not %d hex digits", f.name, f.text, 2*len(f.to))
		}
		copy(f.to[:], raw)
	}

	switch {
	case sha256.Sum256(seed[:]) != commitment:
		return fmt.Errorf("the seed does not match the commitment: its SHA-256 is %x, the commitment is %x", sha256.Sum256(seed[:]), commitment)
	case len(d.Entrants) != draw.Entrants:
		return fmt.Errorf("the list has %d entrants, the draw had %d", len(d.Entrants), draw.Entrants)
	}
	if err := d.distinct(); err != nil {
		return err
	}

	// Redraw sets each entrant's Ordinal.
	if got := waitroom.Redraw(seed, entropy, d.Entrants); got != digest {
		return fmt.Errorf("the list does not match the draw: its digest is %x, the digest of the draw is %x", got, digest)
	}
	for i := range d.Entrants {
		if got := d.Entrants[i].Ordinal; got != d.positions[i] {
			return fmt.Errorf("line %d, entrant %x: the list says place %d, the draw gives %d", i+2, d.Entrants[i].ID, d.positions[i], got)
		}
	}
	return nil
}

// distinct checks that everybody is listed only once, because two lines are two chances.
func (d *DrawList) distinct() error {
	ids := make([][16]byte, len(d.Entrants))
	for i := range d.Entrants {
		ids[i] = d.Entrants[i].ID
	}
	slices.SortFunc(ids, func(a, b [16]byte) int { return bytes.Compare(a[:], b[:]) })
	for i := 1; i < len(ids); i++ {
		if ids[i] == ids[i-1] {
			return fmt.Errorf("entrant %x is in the list twice", ids[i])
		}
	}
	return nil
}

func (d *DrawList) Find(id [16]byte) int {
	return slices.IndexFunc(d.Entrants, func(e waitroom.DrawEntry) bool { return e.ID == id })
}
