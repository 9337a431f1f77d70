package fields

import (
	"bytes"
	"encoding/hex"
	"errors"
	"reflect"
	"strings"
	"testing"
)

type fixedSample struct {
	Kind    kind
	Port    uint16
	TTL     int64
	Offset  int32
	Money   int64
	On, Off bool
	Hash    [2]byte
	Holder  string
	Seats   []uint32
	Groups  []uint16
	Inner   sample
}

func (s *fixedSample) Fields(f *Fields) {
	Fixed8(f, &s.Kind)
	f.Require(s.Kind <= 3, "the kind is unknown")
	Fixed16(f, &s.Port)
	Fixed32(f, &s.TTL)
	Fixed32(f, &s.Offset)
	Fixed64(f, &s.Money)
	f.Flags(&s.Off, &s.On)
	f.Array(s.Hash[:])
	Blob(f, Len8Or16, &s.Holder, 512)
	f.Seats(&s.Seats, 2)
	FixedList(f, Len8, &s.Groups, 2, Fixed16)
	f.Nested(&s.Inner, 40)
}

func decode(data []byte) (v fixedSample, err error) {
	rest, err := new(Fields).Decode(data, &v, 0)
	if err == nil && len(rest) > 0 {
		err = errors.New("bytes are left over")
	}
	return v, err
}

func TestFixedFieldsReadAsWritten(t *testing.T) {
	v := fixedSample{3, 0x102, 1<<32 - 1, -2, -3, true, false, [2]byte{4, 5}, "ann", []uint32{6}, []uint16{7, 8}, sample{Kind: 1}}
	const want = "03" + "0201" + "ffffffff" + "feffffff" + "fdffffffffffffff" + "02" + "0405" + "03616e6e" + "010006000000" + "0207000800" + "0100000001"
	data, err := new(Fields).Encode(nil, &v, 0)
	if err != nil || hex.EncodeToString(data) != want {
		t.Fatalf("written as %x, %v", data, err)
	}
	if got, err := decode(data); err != nil || !reflect.DeepEqual(got, v) {
		t.Errorf("read as %+v, %v", got, err)
	}
	for n := range data {
		if _, err := decode(data[:n]); !errors.Is(err, ErrCorrupt) {
			t.Errorf("truncated to %d bytes: %v", n, err)
		}
	}
	data[19] = 4
	if _, err := decode(data); !errors.Is(err, ErrCorrupt) {
		t.Errorf("an unknown flag: %v", err)
	}
}

// A value that is written without an error must be readable, or a command with it would halt every replica.
func TestLimitsAreCheckedWhenWriting(t *testing.T) {
	for name, c := range map[string]struct {
		v        fixedSample
		readable bool
	}{
		"a requirement":        {fixedSample{Kind: 4}, false},
		"a long list":          {fixedSample{Groups: make([]uint16, 3)}, false},
		"a negative number":    {fixedSample{TTL: -1}, true},
		"a large number":       {fixedSample{TTL: 1 << 32}, true},
		"a long blob":          {fixedSample{Holder: strings.Repeat("x", 513)}, true},
		"many seats":           {fixedSample{Seats: make([]uint32, 3)}, true},
		"a long nested value":  {fixedSample{Inner: sample{Large: 1 << 63, Money: 1 << 62, Name: "0123456789", Data: []byte("0123456789")}}, true},
		"a nested enum":        {fixedSample{Inner: sample{Kind: 4}}, false},
		"a long nested string": {fixedSample{Inner: sample{Name: "01234567890"}}, false},
		"a long nested slice":  {fixedSample{Inner: sample{Data: []byte("01234567890")}}, false},
		"a long nested list":   {fixedSample{Inner: sample{Seats: []uint32{1, 2, 3, 4}}}, false},
	} {
		data, err := new(Fields).Encode(nil, &c.v, 0)
		if _, readErr := decode(data); !errors.Is(err, ErrLimit) || (readErr == nil) != c.readable {
			t.Errorf("%s: writing: %v; reading: %v", name, err, readErr)
		}
	}
}

// Holders of up to 128 bytes, the most before cluster version 5, keep their length of one byte.
func TestLongHolders(t *testing.T) {
	const lengthAt = 22
	for _, n := range []int{0, 1, 128, 129, 254, 255, 256, 512} {
		v := fixedSample{Holder: strings.Repeat("\xc3", n)}
		data, err := new(Fields).Encode(nil, &v, 0)
		if err != nil || n <= 128 && !bytes.HasPrefix(data[lengthAt:], append([]byte{byte(n)}, v.Holder...)) {
			t.Errorf("%d bytes are written as %x, %v", n, data, err)
		}
		if got, err := decode(data); err != nil || got.Holder != v.Holder {
			t.Errorf("%d bytes are read as %d, %v", n, len(got.Holder), err)
		}
	}
	data, _ := new(Fields).Encode(nil, &fixedSample{Holder: "\x01\x00x"}, 0)
	data[lengthAt] = 255
	if _, err := decode(data); !errors.Is(err, ErrCorrupt) {
		t.Errorf("a short holder in the long form: %v", err)
	}
}
