package engine

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/input"
)

// This file computes the idempotency key of a claim, a request for seats. The log stores the key with a fingerprint: a hash of the
// request, which tells a retry from another request with the same key.
//
// Fingerprints stay in the log for 24 hours, and a retry may reach another release. So their bytes must never change: a new field
// of a request is written only if it is set. TestClaimFingerprints has golden values.

// makeKey sets the claim's idempotency key. Its fingerprint covers the whole request except Channels, which describe the caller:
// when they change, a retry is still the same request.
func (c *claim) makeKey(ctx context.Context, r *HoldRequest, items []ItemRequest) error {
	key := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	hash, formerHash, err := key.Hash(ctx, c.parts[0].ref)
	if err != nil {
		return err
	}

	// Encode the request as fields that each begin with their length. A simple request has a field for each value, and any other
	// request is a single field of JSON.
	b := make([]byte, 0, 512)
	if r.namesOnlySeats(c.mode) {
		b = input.AppendFingerprint(b, c.holder, strconv.FormatInt(int64(r.TTL), 10))
		b = input.AppendFingerprint(b, r.SeatIDs...)
		if r.Mode == ModeLease {
			b = input.AppendFingerprint(b, string(r.Mode))
		}
	} else {
		const lengthSize = 4 // The length is filled in once it is known.
		b, err = appendRequest(b[:lengthSize], r, items, c.holder)
		if err != nil {
			return err
		}
		binary.LittleEndian.PutUint32(b, uint32(len(b)-lengthSize))
	}
	if len(r.WaiveFees) > 0 {
		b = input.AppendFingerprint(b, "", "waive_fees")
		b = input.AppendFingerprint(b, r.WaiveFees...)
	}

	c.key.Hash = hash
	c.key.Print = sha256.Sum256(b)
	c.formerKey = formerHash
	key.NameBuyer(c.parts[0].ref, &c.key)
	return nil
}

// namesOnlySeats reports whether the request is simply for the seats that it names, without further conditions.
func (r *HoldRequest) namesOnlySeats(mode Mode) bool {
	plainMode := mode == ModeDirect || mode == ModeLease || mode == ModeQueue
	onlySeats := len(r.Items) == 0 && r.Best == nil && len(r.Areas) == 0
	if !plainMode || !onlySeats {
		return false
	}
	unconditional := r.Expected == nil && r.IfVersion == nil && r.Orphans == "" && (r.Accept == "" || r.Accept == AcceptExact)
	ordinarySale := r.ChannelKey == "" && len(r.Tickets) == 0 && r.Voucher == "" && r.TTL <= longestHold
	return unconditional && ordinarySale
}
