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

	"github.com/usherhq/usher/engine/internal/core/input"
)

// A claim's fingerprint is a hash of its request, which tells a retry from another request with the same idempotency key.
// Fingerprints stay in the log for 24 hours, and a retry may reach another release. So their bytes must never change: a new field
// of a request is written only if it is set. TestClaimFingerprints has golden values.

// makeKey sets the idempotency key, whose fingerprint covers the whole request. Channels are the caller's, not the request's: when
// they change, a retry is still the same request.
func (c *claim) makeKey(ctx context.Context, r *HoldRequest, items []ItemRequest) error {
	key := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	hash, former, err := key.Hash(ctx, c.parts[0].ref)
	if err != nil {
		return err
	}
	b := make([]byte, 0, 512)
	if r.namesOnlySeats(c.mode) {
		b = input.AppendFingerprint(input.AppendFingerprint(b, c.holder, strconv.FormatInt(int64(r.TTL), 10)), r.SeatIDs...)
		if r.Mode == ModeLease {
			b = input.AppendFingerprint(b, string(r.Mode))
		}
	} else {
		b, err = appendRequest(b[:4], r, items, c.holder)
		if err != nil {
			return err
		}
		binary.LittleEndian.PutUint32(b, uint32(len(b)-4)) // as input.AppendFingerprint does
	}
	if len(r.WaiveFees) > 0 {
		b = input.AppendFingerprint(input.AppendFingerprint(b, "", "waive_fees"), r.WaiveFees...)
	}
	c.key.Hash = hash
	c.key.Print = sha256.Sum256(b)
	c.former = former
	key.NameBuyer(c.parts[0].ref, &c.key)
	return nil
}

// namesOnlySeats reports whether the request is for the seats that it names, without further conditions.
func (r *HoldRequest) namesOnlySeats(mode Mode) bool {
	return (mode == ModeDirect || mode == ModeLease || mode == ModeQueue) && len(r.Items) == 0 && r.Best == nil && len(r.Areas) == 0 &&
		r.Expected == nil && r.IfVersion == nil && r.Orphans == "" && r.ChannelKey == "" && len(r.Tickets) == 0 && r.Voucher == "" &&
		(r.Accept == "" || r.Accept == AcceptExact) && r.TTL <= longestHold
}

// appendRequest appends a request as JSON. It does not use package json for the usual fields, which would take as long as the
// rest of the claim.
func appendRequest(b jsonText, r *HoldRequest, items []ItemRequest, holder string) (_ []byte, err error) {
	b = b.raw("[[")
	for i := range items {
		b, err = b.item(&items[i])
		if err != nil {
			return nil, err
		}
	}
	b = b.endList().flag(",", r.AnyOf).flag(",", r.SameSeats).text(",", string(r.Mode)).text(",", string(r.Accept)).text(",", string(r.Orphans))
	return b.number(",", int64(r.TTL)).text(",", holder).raw("]"), nil
}

// jsonText is JSON that is being written. Its methods append what comes before a value, and then the value.
type jsonText []byte

// item appends an element of a list.
func (b jsonText) item(it *ItemRequest) (_ jsonText, err error) {
	b = b.text(`{"EventID":`, it.EventID).raw(`,"SeatIDs":`)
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
	if s := it.Best; s == nil {
		b = b.raw(`,"Best":null`)
	} else {
		b = b.number(`,"Best":{"Quantity":`, int64(s.Quantity)).text(`,"Category":`, s.Category).text(`,"Section":`, s.Section).text(`,"Near":`, s.Near)
		b = b.rare(`,"NearPoint":`, s.NearPoint != nil, &err, func() any { return s.NearPoint }).flag(`,"Apart":`, s.Apart).flag(`,"AcrossAisle":`, s.AcrossAisle)
		b = b.number(`,"Accessible":`, int64(s.Accessible)).number(`,"Companion":`, int64(s.Companion)).raw("}")
	}
	b = b.rare(`,"Expected":`, it.Expected != nil, &err, func() any { return it.Expected })
	b = b.rare(`,"IfVersion":`, it.IfVersion != nil, &err, func() any { return it.IfVersion }).text(`,"ChannelKey":`, it.ChannelKey)
	if len(it.Tickets) > 0 {
		b = b.raw(`,"Tickets":[`)
		for _, t := range it.Tickets {
			b = b.text(`{"Type":`, t.Type).text(`,"SeatID":`, t.SeatID).text(`,"AreaID":`, t.AreaID).number(`,"Count":`, int64(t.Count)).raw("},")
		}
		b = b.endList()
	}
	if it.Voucher != "" {
		b = b.text(`,"Voucher":`, it.Voucher)
	}
	return b.raw("},"), err
}

func (b jsonText) raw(s string) jsonText               { return append(b, s...) }
func (b jsonText) flag(before string, v bool) jsonText { return strconv.AppendBool(b.raw(before), v) }
func (b jsonText) number(before string, v int64) jsonText {
	return strconv.AppendInt(b.raw(before), v, 10)
}

// endList ends a list whose elements each end with a comma.
func (b jsonText) endList() jsonText { return append(bytes.TrimSuffix(b, []byte(",")), ']') }

// verbatim has the bytes that package json never escapes.
var verbatim = func() (is [256]bool) {
	for c := ' '; c <= '~'; c++ {
		is[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return is
}()

func (b jsonText) text(before, s string) jsonText {
	for i := range len(s) {
		if !verbatim[s[i]] {
			escaped, _ := json.Marshal(s) // it cannot fail for a string
			return append(b.raw(before), escaped...)
		}
	}
	return append(append(append(b.raw(before), '"'), s...), '"')
}

// rare appends a value that few requests have, or null if it is not set.
func (b jsonText) rare(before string, set bool, firstErr *error, value func() any) jsonText {
	if !set {
		return b.raw(before).raw("null")
	}
	data, err := json.Marshal(value())
	*firstErr = cmp.Or(*firstErr, err)
	return append(b.raw(before), data...)
}
