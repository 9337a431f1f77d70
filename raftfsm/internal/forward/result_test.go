package forward

import (
	"bytes"
	"cmp"
	"errors"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

func encodeResult(r *command.Result) []byte {
	return appendResponse(nil, new(fields.Fields), r, nil)[1:]
}

// readResult decodes a result that must fill data.
func readResult(data []byte, out *command.Result) error {
	a := responseReader{rd: wire.Reader{Buf: append([]byte{responseResult}, data...)}}
	_, err := a.next(out)
	return cmp.Or(err, a.end())
}

// TestOldResultsKeepTheirBytes checks that a result without a checkout has the same encoding as in releases without
// checkouts, and that a checkout adds two bytes.
func TestOldResultsKeepTheirBytes(t *testing.T) {
	r := command.Result{Result: shard.Result{Outcome: inventory.Outcome{Event: 1, Number: 2, Now: 3}, Bundle: shard.BundleHeld}}
	old := []byte{0x26, 0x20, 1, 0, 0, 0, 2, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 2}
	if got := encodeResult(&r); !bytes.Equal(got, old) {
		t.Errorf("%x, it was %x", got, old)
	}
	r.Checkout = shard.CheckoutLapsed
	old[1] |= 0x80
	if got, want := encodeResult(&r), append(old, 1, 4); !bytes.Equal(got, want) {
		t.Errorf("%x, want %x", got, want)
	}
}

// TestExtendedResultIsStrict checks that a result with an encoded zero field or with an unknown field is refused.
func TestExtendedResultIsStrict(t *testing.T) {
	for name, raw := range map[string][]byte{
		"no further field":   {0, 0x80, 0},
		"an unknown field":   {0, 0x80, 2},
		"known and unknown":  {0, 0x80, 0x81, 1},
		"no state":           {0, 0x80, 1, 0},
		"an unknown state":   {0, 0x80, 1, byte(shard.CheckoutUncollected) + 1},
		"no byte for fields": {0, 0x80},
		"no byte for state":  {0, 0x80, 1},
	} {
		var out command.Result
		if err := readResult(raw, &out); !errors.Is(err, wire.ErrBadEntry) {
			t.Errorf("%s was read as %+v: %v", name, out, err)
		}
	}
}
