package fields

import (
	"bytes"
	"errors"
	"math"
	"reflect"
	"testing"
)

type kind uint8

type sample struct {
	Kind  kind
	Yes   bool
	Small uint32
	Large uint64
	Money int64
	Name  string
	Data  []byte
	Hash  [4]byte
	Seats []uint32
	Later uint32
}

func (s *sample) Fields(f *Fields) {
	Enum(f, &s.Kind, 3)
	f.Bool(&s.Yes)
	f.U32(&s.Small)
	f.U64(&s.Large)
	f.I64(&s.Money)
	f.Text(&s.Name, 10)
	f.Bytes(&s.Data, 10)
	f.Raw(s.Hash[:])
	f.U32s(&s.Seats, 3)
	f.U32(&s.Later)
}

func TestEveryValueReadsAsItWasWritten(t *testing.T) {
	for _, v := range []sample{
		{},
		{Kind: 3, Yes: true, Small: math.MaxUint32, Large: math.MaxUint64, Money: math.MinInt64, Name: "ann", Data: []byte{1, 0}, Hash: [4]byte{0, 1}, Seats: []uint32{0, 300, 0}, Later: 1},
		{Money: -1, Name: "a\x00\x00"},
		{Money: math.MaxInt64, Seats: []uint32{0, 0}},
		{Data: []byte{0, 0, 0}},
		{Hash: [4]byte{1}},
	} {
		data := Append([]byte("before"), &v)[len("before"):]
		var got sample
		if err := Read(data, &got); err != nil || !reflect.DeepEqual(got, v) {
			t.Errorf("%+v became %+v: %v", v, got, err)
		}
		if len(data) > 0 && data[len(data)-1] == 0 {
			t.Errorf("%+v ends with a zero: % x", v, data)
		}
	}
}

// A field that is added at the end must not change what older values look like.
func TestZeroFieldsAtTheEndTakeNoRoom(t *testing.T) {
	if got := Append(nil, &sample{Kind: 2}); !bytes.Equal(got, []byte{2}) {
		t.Errorf("% x", got)
	}
}

func TestDamageIsReported(t *testing.T) {
	good := Append(nil, &sample{Kind: 3, Later: 7})
	for what, data := range map[string][]byte{
		"an unknown kind":         {4},
		"something at the end":    append(bytes.Clone(good), 1),
		"a number that is cut":    {0, 0, 0x80},
		"a needlessly long zero":  {0, 0, 0x80, 0},
		"a text that is too long": {0, 0, 0, 0, 0, 11, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1},
	} {
		if err := Read(data, new(sample)); !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(Append(nil, &sample{Kind: 3, Name: "ann", Seats: []uint32{1, 2}, Later: 9}))
	f.Fuzz(func(t *testing.T, data []byte) {
		var v sample
		if Read(data, &v) != nil {
			return
		}
		var again sample
		if err := Read(Append(nil, &v), &again); err != nil || !reflect.DeepEqual(v, again) {
			t.Errorf("%+v became %+v: %v", v, again, err)
		}
	})
}
