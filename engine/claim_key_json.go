package engine

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
)

// This file writes a HoldRequest as JSON, which is hashed to tell a retry from another request with the same idempotency key
// (claim_key.go). The hashes are stored in the log, so the bytes must never change. Package json is used only for rare fields,
// because it would take as long as the rest of the claim.

// appendRequest appends a request as a JSON array: the list of its items, followed by the fields that apply to all items.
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

// jsonText is JSON that is being written. Like append, its methods return the longer text. Most of them take the punctuation and
// the name that come before a value, and then the value.
type jsonText []byte

// item appends what a request asks of one event as a JSON object, followed by a comma.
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

// endList ends a list whose elements each end with a comma.
func (b jsonText) endList() jsonText { return append(bytes.TrimSuffix(b, []byte(",")), ']') }

// text appends a string in quotes, escaped exactly as package json would.
func (b jsonText) text(before, s string) jsonText {
	for i := range len(s) {
		if !verbatim[s[i]] {
			escaped, _ := json.Marshal(s) // it cannot fail for a string
			return append(b.raw(before), escaped...)
		}
	}
	return append(append(append(b.raw(before), '"'), s...), '"')
}

// verbatim marks the bytes that package json never escapes.
var verbatim = func() (is [256]bool) {
	for c := ' '; c <= '~'; c++ {
		is[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return is
}()

// rare appends a value that few requests have, or null if it is not set. value is a function so that an unset value is not
// converted to an interface. If encoding fails, rare stores the error in firstErr, unless that holds an error already.
func (b jsonText) rare(before string, set bool, firstErr *error, value func() any) jsonText {
	if !set {
		return b.raw(before).raw("null")
	}
	data, err := json.Marshal(value())
	*firstErr = cmp.Or(*firstErr, err)
	return append(b.raw(before), data...)
}
