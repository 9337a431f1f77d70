package engine_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// TestHoldersOfAnyLanguage: people with names in many scripts hold, book and find their bookings. In every
// second request the name is in Unicode form D, as some systems send it. Stored names survive a restart and
// a backup.
func TestHoldersOfAnyLanguage(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, id := open(t, cfg)
	ctx := t.Context()
	names := []string{
		"Åsa Öström", "李雷", "Олександр Їжак", "محمد علی", "می\u200cخواهم", "ਗੁਰਪ੍ਰੀਤ", "עמית", "이준호", "Đặng Thị Ngọc", "👩\u200d👩\u200d👧 family", " old ~ one ",
		strings.Repeat("é", 128), strings.Repeat("龍", 85), strings.Repeat("龍", 128), strings.Repeat("𠮷", 128),
	}
	seats := seatIDs(3, 10)
	for i, name := range names {
		h, err := e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: seats[i : i+1], HolderID: norm.NFD.String(name)})
		if err != nil || h.HolderID != name {
			t.Fatalf("%s: held for %q, %v", name, h.HolderID, err)
		}
		if b := book(t, e, h); b.HolderID != name {
			t.Errorf("%s: booked for %q", name, b.HolderID)
		}
	}
	var backup bytes.Buffer
	noError(t, e.Backup(ctx, &backup))
	wantIs(t, "its backup", errOf(engine.VerifyBackup(&backup)), nil)
	e = reopen(t, e, cfg)
	for i, name := range names {
		for _, spelled := range []string{name, norm.NFD.String(name)} {
			page, err := e.Bookings(ctx, engine.BookingQuery{HolderID: spelled})
			if err != nil || len(page.Items) != 1 || page.Items[0].SeatIDs[0] != seats[i] || page.Items[0].HolderID != name {
				t.Errorf("%q: %+v, %v", spelled, page, err)
			}
		}
	}
}

func TestCanonicalHolderID(t *testing.T) {
	t.Parallel()
	if unicode.Version != norm.Version {
		t.Errorf("characters are known as of Unicode %s, their forms as of %s: one that is new could be stored as it will not be compared", unicode.Version, norm.Version)
	}
	for c := range rune(0x7f) {
		if id, err := engine.CanonicalHolderID("a" + string(c)); c >= ' ' && (err != nil || id != "a"+string(c)) {
			t.Errorf("%q was a holder_id always: %v", c, err)
		}
	}
	for what, id := range map[string]string{
		"nothing": "", "a control character": "a\x00", "a line break": "a\nb", "a tab": "a\tb", "DEL": "a\x7f", "a C1 control": "a\u0085", "a line separator": "a\u2028b",
		"text that turns its direction": "a\u202eb", "a mark of direction": "\u200fعلی", "an invisible space": "a\u200bb", "a byte order mark": "\ufeffann", "a soft hyphen": "a\u00adb",
		"a private character": "\ue000", "an unassigned one": "\u0378", "no character": "\uffff", "half a surrogate pair": "a\xed\xa0\x80", "Latin-1": "\xc5sa", "what was lost": "a\ufffd",
		"too much": strings.Repeat("龍", 129), "what is too much once it is composed": strings.Repeat("\u0958", 65),
	} {
		_, err := engine.CanonicalHolderID(id)
		wantInvalid(t, what, err, "holder_id")
	}
}

func TestHoldsOfAHolder(t *testing.T) {
	t.Parallel()
	e, first := open(t, engine.Config{Groups: 3})
	events := append([]string{first}, moreEvents(t, e, 3)...)
	want := map[string][]string{}
	claim := func(r engine.HoldRequest) engine.Hold {
		return must(e.Hold(t.Context(), r))(t)
	}
	for _, ev := range events {
		for _, holder := range []string{"ada", "bob"} {
			for i := range 3 {
				h := claim(engine.HoldRequest{EventID: ev, HolderID: holder, SeatIDs: []string{fmt.Sprintf("%s-%d", map[string]string{"ada": "A", "bob": "B"}[holder], i+1)}})
				want[holder] = append(want[holder], h.HoldID)
				want[holder+ev] = append(want[holder+ev], h.HoldID)
			}
		}
	}
	both := claim(engine.HoldRequest{HolderID: "cleo", Items: []engine.ItemRequest{{EventID: events[0], SeatIDs: []string{"A-9"}}, {EventID: events[1], SeatIDs: []string{"A-9"}}, {EventID: events[2], SeatIDs: []string{"A-9"}}}})
	for _, key := range []string{"cleo", "cleo" + events[0], "cleo" + events[1], "cleo" + events[2]} {
		want[key] = []string{both.HoldID}
	}
	gone := claim(engine.HoldRequest{EventID: first, HolderID: "ada", SeatIDs: []string{"A-8"}})
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: gone.HoldID}))
	for _, limit := range []int{1, 2, 3, 100} {
		for _, holder := range []string{"ada", "bob", "cleo", "dan"} {
			for _, ev := range append([]string{""}, events...) {
				var got []string
				for q := (engine.HoldQuery{HolderID: holder, EventID: ev, Limit: limit}); ; {
					page := must(e.Holds(t.Context(), q))(t)
					for _, h := range page.Items {
						got = append(got, h.HoldID)
					}
					q.After = page.Next
					if page.Next == "" {
						break
					}
				}
				slices.Sort(got)
				expect := slices.Sorted(slices.Values(want[holder+ev]))
				if !slices.Equal(got, expect) {
					t.Errorf("%s of %q by %d: %q, want %q", holder, ev, limit, got, expect)
				}
			}
		}
	}
}

func TestOnlyOperatorsHoldForDays(t *testing.T) {
	t.Parallel()
	e, ev := open(t, engine.Config{Groups: 2})
	const month = 30 * 24 * time.Hour
	buyer := engine.WithCaller(t.Context(), engine.Caller{Holder: "ann", Identity: &access.Identity{Role: access.Buyer, Holder: "ann"}})
	_, err := e.Hold(buyer, engine.HoldRequest{EventID: ev, SeatIDs: []string{"A-1"}, HolderID: "ann", TTL: month})
	wantInvalid(t, "a buyer's month", err, "ttl_seconds")
	h, err := e.Hold(t.Context(), engine.HoldRequest{EventID: ev, SeatIDs: []string{"A-1"}, HolderID: "ann", TTL: month})
	if err != nil || h.ExpiresAt.Sub(h.HeldAt) != month {
		t.Fatal(h, err)
	}
	_, err = e.Extend(buyer, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: month})
	wantInvalid(t, "a buyer's month more", err, "ttl_seconds")
	h, err = e.Extend(t.Context(), engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: engine.MaxLongHold})
	if err != nil || h.ExpiresAt.Sub(h.ServerTime) != engine.MaxLongHold {
		t.Fatal(h, err)
	}
	_, err = e.Hold(t.Context(), engine.HoldRequest{EventID: ev, SeatIDs: []string{"A-2"}, HolderID: "ann", TTL: engine.MaxLongHold + time.Second})
	wantInvalid(t, "more than 45 days", err, "ttl_seconds")
	if b := book(t, e, h); b.Status != engine.BookingBooked {
		t.Error(b)
	}
}
