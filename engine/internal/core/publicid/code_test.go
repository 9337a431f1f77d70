package publicid

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func ciphersOf(t *testing.T, secret byte, eras ...inventory.Era) *Ciphers {
	c, err := NewCiphers([32]byte{secret}, append([]inventory.Era{{}}, eras...))
	if err != nil {
		t.Fatal(err)
	}
	return &c
}

// TestCodesDoNotChange: they are printed on tickets, and not stored.
func TestCodesDoNotChange(t *testing.T) {
	c := ciphersOf(t, 1)
	if got := c.Code(1, 0, 1).String() + " " + c.Code(7, 5000, 1<<32-1).String(); got != "50GV6-GCH2S R1ARF-DF3JA" {
		t.Errorf("the codes are %s", got)
	}
}

func TestCodesFindTheirBookings(t *testing.T) {
	c, other := ciphersOf(t, 1), ciphersOf(t, 2)
	var seen [codeDigits][32]bool
	for n := uint32(1); n <= 2000; n++ {
		group := int(n % 9)
		event := n * 7
		text := c.Code(group, event, n).String()
		code, err := ParseCode(text)
		if err != nil || !slices.Equal(c.Bookings(code, nil), []uint32{n}) || code.FirstEvent(group) != event%CodeTags {
			t.Fatalf("%s of booking %d names %v of event %d: %v", text, n, c.Bookings(code, nil), code.FirstEvent(group), err)
		}
		if slices.ContainsFunc(other.Bookings(code, nil), func(found uint32) bool { return found <= 2000 }) {
			t.Errorf("%s is also a code of another event", text)
		}
		for i, digit := range strings.ReplaceAll(c.Code(1, 1, n).String(), "-", "") {
			seen[i][strings.IndexRune(codeAlphabet, digit)] = true
		}
	}
	for i := range seen {
		if slices.Contains(seen[i][:], false) {
			t.Errorf("digit %d of one event's codes does not take all values", i)
		}
	}
}

func TestTyposAreRejected(t *testing.T) {
	c := ciphersOf(t, 1)
	for n := uint32(1); n <= 20; n++ {
		digits := strings.ReplaceAll(c.Code(1, 3, n).String(), "-", "")
		reject := func(change func(typed []byte)) {
			typed := []byte(digits)
			change(typed)
			if string(typed) == digits {
				return
			}
			if _, err := ParseCode(string(typed)); !errors.Is(err, ErrCodeTypo) {
				t.Fatalf("%s for %s: %v", typed, digits, err)
			}
		}
		for i := range codeDigits {
			for _, wrong := range []byte(codeAlphabet) {
				reject(func(typed []byte) { typed[i] = wrong })
			}
			for j := range i {
				reject(func(typed []byte) { typed[i], typed[j] = typed[j], typed[i] })
			}
		}
	}
}

func TestCodesAsPeopleTypeThem(t *testing.T) {
	c := ciphersOf(t, 1)
	n := uint32(1)
	for has := func(digit string) bool { return strings.Contains(c.Code(1, 0, n).String(), digit) }; !has("0") || !has("1") || !has("V"); {
		n++
	}
	want := c.Code(1, 0, n)
	text := want.String()
	for _, typed := range []string{
		strings.ToLower(text), strings.Join(strings.Split(text, ""), " "), "\u2068" + strings.ReplaceAll(text, "-", "\u00a0–") + "\u2069\n",
		strings.NewReplacer("0", "o", "1", "I", "V", "u").Replace(text), strings.NewReplacer("0", "０", "1", "l", "-", "").Replace(text),
	} {
		if got, err := ParseCode(typed); got != want || err != nil {
			t.Errorf("%q reads as %s, want %s: %v", typed, got, text, err)
		}
	}
	for _, typed := range []string{"", " ", text[1:], text + "0", "?" + text, "\xff" + text[1:], c.ID(Booking, 1, 0, n)} {
		if _, err := ParseCode(typed); !errors.Is(err, ErrCodeForm) {
			t.Errorf("%q: %v", typed, err)
		}
	}
}

// TestCodesOfEras: the code of a booking that a restore has lost does not name the booking that has its number now.
func TestCodesOfEras(t *testing.T) {
	before, after := ciphersOf(t, 1), ciphersOf(t, 1, inventory.Era{Hold: 5, Booking: 3, Salt: [16]byte{2}})
	kept := before.Code(1, 0, 2)
	lost := before.Code(1, 0, 3)
	again := after.Code(1, 0, 3)
	if !slices.Contains(after.Bookings(kept, nil), 2) || slices.Contains(after.Bookings(lost, nil), 3) || !slices.Contains(after.Bookings(again, nil), 3) {
		t.Errorf("kept %v, lost %v, assigned again %v", after.Bookings(kept, nil), after.Bookings(lost, nil), after.Bookings(again, nil))
	}
}
