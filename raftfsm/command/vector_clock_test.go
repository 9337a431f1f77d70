package command

import (
	"slices"
	"testing"
)

func TestClockKeepsTheLatest(t *testing.T) {
	var c VectorClock
	applied := Position{5, 1}
	c.Follow(1, func() Position { return applied })
	c.Learn(1, Position{7, 2})
	c.Merge(Vector{{3, 1}, {6, 2}, {}, {1 << 40, 9}})
	if got, want := c.Now(), (Vector{{3, 1}, {7, 2}, {}, {1 << 40, 9}}); !slices.Equal(got, want) {
		t.Errorf("the clock has %v, want %v", got, want)
	}
	applied = Position{8, 2}
	before, raw, err := SplitVector(c.AppendTo([]byte("body")))
	if err != nil || string(before) != "body" {
		t.Fatalf("%q, %v", before, err)
	}
	if got, err := DecodeVector(raw, nil); err != nil || !slices.Equal(got, Vector{{3, 1}, {8, 2}, {}, {1 << 40, 9}}) {
		t.Errorf("decoded %v, %v", got, err)
	}
}

func TestMalformedVectors(t *testing.T) {
	for _, message := range [][]byte{{}, {1}, {9, 0}, {1, 1, 0}, {0x80, 1, 0}, make(Vector, maxGroups+1).appendTo(nil)} {
		_, raw, err := SplitVector(message)
		if err == nil {
			_, err = DecodeVector(raw, nil)
		}
		if err == nil {
			t.Errorf("% x was accepted", message)
		}
	}
}
