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
	// Hash the key together with the caller's name. formerHash is the hash that the key would have had without an API key, if an
	// earlier attempt may have been sent that way.
	key := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	hash, formerHash, err := key.Hash(c.parts[0].ref)
	if err != nil {
		return err
	}

	// Encode the request as fields that each begin with their length. A simple request has a field for each value, and any other
	// request is a single field of JSON.
	encoded := make([]byte, 0, 512)
	if r.namesOnlySeats(c.mode) {
		encoded = input.AppendFingerprint(encoded, c.holder, strconv.FormatInt(int64(r.TTL), 10))
		encoded = input.AppendFingerprint(encoded, r.SeatIDs...)
		if r.Mode == ModeLease {
			encoded = input.AppendFingerprint(encoded, string(r.Mode))
		}
	} else {
		const lengthSize = 4 // The length is filled in once it is known.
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

	// Store the key with its fingerprint. The log limits how many idempotency keys one buyer may use, so NameBuyer records the buyer
	// in the key.
	c.key.Hash = hash
	c.key.Print = sha256.Sum256(encoded)
	c.formerKey = formerHash
	key.NameBuyer(c.parts[0].ref, &c.key)
	return nil
}

// namesOnlySeats reports whether the request is simply for the seats that it names. Such a request is for one event, neither searches
// for seats nor takes substitutes, sets no condition on the seats, and has no presale key, ticket type, voucher or unusually long TTL.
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
