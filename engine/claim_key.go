package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The log stores a claim's idempotency key with a fingerprint: a hash of the request as JSON, which tells a retry from another request with
// the same key. Fingerprints stay in the log for 24 hours, and a retry may reach another release. So their bytes must never change: a new
// field of a request is written only if it is set. TestClaimFingerprints has golden values. Package json writes only rare fields, because
// it would take as long as the rest of the claim.
//
// The key of a package or a span is stored with its first night. A package loses its nights as they pass, so a retry may begin with another
// night than the first attempt did.

// makeKey sets the idempotency key. The fingerprint leaves out Channels, which describe the caller and may change between retries.
func (c *claim) makeKey(ctx context.Context, r *HoldRequest, items []ItemRequest) error {
	// Hash the key together with the caller's name.
	key := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	hash, formerHash, err := key.Hash(c.parts[0].ref)
	if err != nil {
		return err
	}

	// Encode the request as length-prefixed fields: one for each value of a simple request, or else a single one of JSON.
	encoded := make([]byte, 0, 512)
	if r.namesOnlySeats(c.mode) {
		encoded = input.AppendFingerprint(encoded, c.holder, strconv.FormatInt(int64(r.TTL), 10))
		encoded = input.AppendFingerprint(encoded, r.SeatIDs...)
		if r.Mode == ModeLease {
			encoded = input.AppendFingerprint(encoded, string(r.Mode))
		}
	} else {
		const lengthSize = 4
		encoded, err = appendRequest(encoded[:lengthSize], r, items, c.holder)
		if err != nil {
			return err
		}
		binary.LittleEndian.PutUint32(encoded, uint32(len(encoded)-lengthSize))
	}
	if len(r.WaiveFees) > 0 {
		encoded = input.AppendFingerprint(encoded, "", "waive_fees")
		encoded = input.AppendFingerprint(encoded, r.WaiveFees...)
	}

	// Store the key with its fingerprint and its buyer, because the log limits the keys of one buyer.
	c.key.Hash = hash
	c.key.Print = sha256.Sum256(encoded)
	c.formerKey = formerHash
	key.NameBuyer(c.parts[0].ref, &c.key)
	return nil
}

func (r *HoldRequest) namesOnlySeats(mode Mode) bool {
	plainMode := mode == ModeDirect || mode == ModeLease || mode == ModeQueue
	onlySeats := len(r.Items) == 0 && r.Best == nil && len(r.Areas) == 0
	if !plainMode || !onlySeats {
		return false
	}
	noVersions := r.Expected == nil && r.IfVersion == nil
	noSubstitutes := r.Accept == "" || r.Accept == AcceptExact
	unconditional := noVersions && noSubstitutes && r.Orphans == ""

	noDiscounts := len(r.Tickets) == 0 && r.Voucher == ""
	ordinarySale := noDiscounts && r.ChannelKey == "" && r.TTL <= longestHold
	return unconditional && ordinarySale
}

func (c *claim) findKeyedNight(ctx context.Context, r *HoldRequest) (*catalog.Event, error) {
	group, ids, err := c.possibleFirstNights(ctx, r)
	if err != nil {
		return nil, err
	}

	// The earlier attempt may have gone through another node.
	if !c.e.replicas.Alone() {
		if err := c.e.replicas.CatchUpToReject(ctx, group); err != nil {
			return nil, err
		}
	}

	// Ask each night for a stored result.
	var keyed uint32
	found := false
	now := c.e.replicas.Reader(group).Now()
	err = txn.Group(c.e.replicas, group, func(state *shard.State) {
		var res shard.Result
		for _, id := range ids {
			night, exists := state.Find(id)
			if !exists || state.Archived(night) { // An event that was evicted from memory has no keys.
				continue
			}
			if state.Replay(now, night, &c.key, &res) {
				keyed = night
				found = true
				return
			}
		}
	})
	if err != nil || !found {
		return nil, err
	}
	return c.e.catalog.ByNumber(ctx, group, keyed)
}

// possibleFirstNights returns the events that may have been an earlier attempt's first night: the named event for a span, and the
// whole series for a package.
func (c *claim) possibleFirstNights(ctx context.Context, r *HoldRequest) (group int, ids []string, _ error) {
	if r.Through != "" {
		first, err := c.e.catalog.Visible(ctx, r.EventID)
		if err != nil {
			return 0, nil, err
		}
		return first.Group, []string{first.ID}, nil
	}
	s, err := c.e.catalog.Season(ctx, r.EventID)
	if err != nil {
		return 0, nil, err
	}
	return s.Group, convert(s.Listings, func(l *catalog.Listing) string { return l.ID }), nil
}

// nightsKey returns the idempotency key for a package or a span. It does not depend on which night stores it.
func nightsKey(ctx context.Context, e *instance, r *HoldRequest) (inventory.Key, error) {
	if r.IdempotencyKey == "" {
		return inventory.Key{}, nil
	}

	// Encode the request for the fingerprint. Only a coordinate that is not finite can fail.
	exact := *r
	exact.Accept = AcceptExact // these claims ignore the field
	text, err := appendRequest(make([]byte, 0, 512), &exact, r.items(), input.NFC(r.HolderID))
	if err != nil {
		return inventory.Key{}, input.Invalid("best.near", "is not a finite point")
	}
	fields := []string{"package", r.Package, string(text)}
	if r.Through != "" {
		fields = []string{"through", r.Through, string(text)}
	}

	// Hash the key for the event id in the request. The id is the same in every attempt, so a stand-in for the event is enough.
	k := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	key, _, err := k.For(&catalog.Event{ID: r.EventID, Replicas: e.replicas}, append(fields, r.WaiveFees...)...)
	return key, err
}

func appendRequest(b jsonText, r *HoldRequest, items []ItemRequest, holder string) (_ []byte, err error) {
	b = b.raw("[[")
	for i := range items {
		b, err = b.item(&items[i])
		if err != nil {
			return nil, err
		}
	}
	b = b.endList()

	b = b.flag(",", r.AnyOf)
	b = b.flag(",", r.SameSeats)
	b = b.text(",", string(r.Mode))
	b = b.text(",", string(r.Accept))
	b = b.text(",", string(r.Orphans))
	b = b.number(",", int64(r.TTL))
	b = b.text(",", holder)
	return b.raw("]"), nil
}

// jsonText is JSON that is being written. Like append, its methods return the longer text.
type jsonText []byte

func (b jsonText) item(it *ItemRequest) (_ jsonText, err error) {
	b = b.text(`{"EventID":`, it.EventID)
	b = b.raw(`,"SeatIDs":`)
	if it.SeatIDs == nil {
		b = b.raw("null")
	} else {
		b = b.raw("[")
		for _, id := range it.SeatIDs {
			b = b.text("", id).raw(",")
		}
		b = b.endList()
	}
	b = b.rare(`,"Areas":`, it.Areas != nil, &err, func() any { return it.Areas })

	if best := it.Best; best == nil {
		b = b.raw(`,"Best":null`)
	} else {
		b = b.number(`,"Best":{"Quantity":`, int64(best.Quantity))
		b = b.text(`,"Category":`, best.Category)
		b = b.text(`,"Section":`, best.Section)
		b = b.text(`,"Near":`, best.Near)
		b = b.rare(`,"NearPoint":`, best.NearPoint != nil, &err, func() any { return best.NearPoint })
		b = b.flag(`,"Apart":`, best.Apart)
		b = b.flag(`,"AcrossAisle":`, best.AcrossAisle)
		b = b.number(`,"Accessible":`, int64(best.Accessible))
		b = b.number(`,"Companion":`, int64(best.Companion))
		b = b.raw("}")
	}

	b = b.rare(`,"Expected":`, it.Expected != nil, &err, func() any { return it.Expected })
	b = b.rare(`,"IfVersion":`, it.IfVersion != nil, &err, func() any { return it.IfVersion })
	b = b.text(`,"ChannelKey":`, it.ChannelKey)

	// The remaining fields are written only if they are set, so that older requests keep their hashes.
	if len(it.Tickets) > 0 {
		b = b.raw(`,"Tickets":[`)
		for _, t := range it.Tickets {
			b = b.text(`{"Type":`, t.Type)
			b = b.text(`,"SeatID":`, t.SeatID)
			b = b.text(`,"AreaID":`, t.AreaID)
			b = b.number(`,"Count":`, int64(t.Count))
			b = b.raw("},")
		}
		b = b.endList()
	}
	if it.Voucher != "" {
		b = b.text(`,"Voucher":`, it.Voucher)
	}
	return b.raw("},"), err
}

func (b jsonText) raw(s string) jsonText { return append(b, s...) }

func (b jsonText) flag(before string, v bool) jsonText { return strconv.AppendBool(b.raw(before), v) }

func (b jsonText) number(before string, v int64) jsonText {
	return strconv.AppendInt(b.raw(before), v, 10)
}

func (b jsonText) endList() jsonText { return append(bytes.TrimSuffix(b, []byte(",")), ']') }

// text appends a string in quotes, escaped exactly as package json would.
func (b jsonText) text(before, s string) jsonText {
	for i := range len(s) {
		if !verbatim[s[i]] {
			escaped, _ := json.Marshal(s)
			return append(b.raw(before), escaped...)
		}
	}
	return append(append(append(b.raw(before), '"'), s...), '"')
}

var verbatim = func() (is [256]bool) {
	for c := ' '; c <= '~'; c++ {
		is[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return is
}()

// rare appends a value that few requests have, or null. value is a function so that an unset value is not converted to an interface.
func (b jsonText) rare(before string, set bool, firstErr *error, value func() any) jsonText {
	if !set {
		return b.raw(before).raw("null")
	}
	data, err := json.Marshal(value())
	*firstErr = cmp.Or(*firstErr, err)
	return append(b.raw(before), data...)
}
