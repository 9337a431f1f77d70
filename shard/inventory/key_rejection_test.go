package inventory

import (
	"strings"
	"testing"
)

func (d *desk) replayErr(k Key) error {
	var out Outcome
	d.e.Replay(d.now, &k, &out)
	return out.Err
}

func TestRejectionsOfOneKeyStayApart(t *testing.T) {
	d := newDesk(t, 4)
	reasonOf := func(print byte) string { return strings.Repeat(string('a'+print), int(print)*5) } // short and long ones
	for print := byte(1); print <= maxCorrections; print++ {
		k := key(1, print)
		if err := d.replayErr(k); err != nil {
			t.Fatalf("request %d is known before its rejection: %v", print, err)
		}
		if err := d.e.RejectRequest(d.now, &k, []byte(reasonOf(print))); err != nil {
			t.Fatal(err)
		}
	}
	for print := byte(1); print <= maxCorrections; print++ {
		k := key(1, print)
		if err, reason := d.replayErr(k), string(d.e.Rejection(&k)); err != ErrRemembered || reason != reasonOf(print) {
			t.Errorf("request %d: %v, because of %q", print, err, reason)
		}
	}
	if err := d.replayErr(key(1, maxCorrections+1)); err != ErrIdempotencyMismatch {
		t.Errorf("one correction too many: %v", err)
	}

	d.now += Retention
	if err := d.replayErr(key(1, 1)); err != nil {
		t.Errorf("a day later: %v", err)
	}
}

func TestRejectionsLeaveRoomForResults(t *testing.T) {
	for name, buyer := range map[string]uint64{"an API key": 0, "a buyer": 7} {
		d := newDesk(t, 4)
		d.e.maxKeys = 1 << 14
		keyNo := func(n int) Key {
			k := Key{Hash: [16]byte{1, byte(n), byte(n >> 8)}}
			if buyer != 0 {
				k.SetBuyer(buyer)
			}
			return k
		}

		rejected := 0
		for ; ; rejected++ {
			k := keyNo(rejected)
			short, long := d.e.RoomForRejection(&k)
			if !short {
				break
			}
			size := MaxShortRejection
			if long {
				size = 4 << 10
			}
			if err := d.e.RejectRequest(d.now, &k, make([]byte, size)); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}

		next := keyNo(rejected)
		if err := d.e.RefuseKey(&next); err != nil || rejected == 0 {
			t.Errorf("%s, after %d rejections: %v", name, rejected, err)
		}
		if buyer != 0 && d.e.Keys() != rejected {
			t.Errorf("a buyer's %d rejections take %d records", rejected, d.e.Keys())
		}
	}
}
