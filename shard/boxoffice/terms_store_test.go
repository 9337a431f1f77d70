package boxoffice

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/usherhq/usher/shard/fields"
)

// TestTermsRecordEncoding: the bytes are in snapshots and digests, and do not show whether a record has its second part.
func TestTermsRecordEncoding(t *testing.T) {
	for want, r := range map[string]termsRecord{
		"":                                 {},
		"01000101610101050006":             {Hold: 1, RecheckAt: 3, Types: []TicketType{{"a", 1, 5, true}}},
		"0100000156":                       {Hold: 1, rest: &moreTerms{Voucher: "V"}},
		"01020000000107":                   {Hold: 1, Booking: 2, rest: &moreTerms{Seats: []uint32{7}}},
		"01000000000000000000000000000009": {Hold: 1, rest: &moreTerms{ReplacedBy: 9}},
	} {
		var read termsRecord
		data := fields.Append(nil, &r)
		if err := fields.Read(data, &read); err != nil || fmt.Sprintf("%x", data) != want || !reflect.DeepEqual(read, r) {
			t.Errorf("%+v is written as %x, want %s, and read as %+v: %v", r, data, want, read, err)
		}
		r.change()
		if fmt.Sprintf("%x", fields.Append(nil, &r)) != want {
			t.Errorf("%s has other bytes with a second part", want)
		}
	}
}
