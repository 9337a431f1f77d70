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
	if c.Enabled() {
		t.Error("the clock is enabled before anybody has sent a vector")
	}
	c.Merge(Vector{{3, 1}, {6, 2}, {}, {1 << 40, 9}})
	if got, want := c.Now(), (Vector{{3, 1}, {7, 2}, {}, {1 << 40, 9}}); !slices.Equal(got, want) || !c.Complete() {
		t.Errorf("the clock has %v, want %v; complete: %v", got, want, c.Complete())
	}
	applied = Position{8, 2}
	before, raw, err := SplitVector(c.AppendTo([]byte("body")))
	if err != nil || string(before) != "body" {
		t.Fatalf("%q, %v", before, err)
	}
	if got, err := DecodeVector(raw, nil); err != nil || !slices.Equal(got, Vector{{3, 1}, {8, 2}, {}, {1 << 40, 9}}) {
		t.Errorf("decoded %v, %v", got, err)
	}
	end := c.Blind()
	if c.Complete() {
		t.Error("a blind clock is complete")
	}
	end()
	if !c.Complete() {
		t.Error("the clock stays blind")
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
