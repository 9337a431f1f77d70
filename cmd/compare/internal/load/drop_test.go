//go:build linux

package load

import (
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/cmd/internal/process"
)

func TestDemandOfADrop(t *testing.T) {
	claims := Drop{Buyers: 10_000}.claims()
	sizes := map[int]int{}
	total := 0
	for _, c := range claims {
		size := 0
		for _, l := range c.basket {
			size += l.quantity
		}
		sizes[size]++
		total += size
	}
	if len(sizes) != 3 || min(sizes[1], sizes[2], sizes[3]) < 3000 {
		t.Errorf("baskets by their size: %v", sizes)
	}
	wanted := demand(claims)
	if hot := 100 * wanted[0] / total; hot < 48 || hot > 51 || slices.Contains(wanted[:], 0) {
		t.Errorf("units by their item: %v", wanted)
	}
}

func TestAuditOfADrop(t *testing.T) {
	claims := []claim{{basket: []line{{0, 2}, {1, 1}}}, {basket: []line{{0, 1}}}, {basket: []line{{1, 1}}}}
	right := levels{free: units{0, 1}, sold: units{3, 1}}
	for name, c := range map[string]struct {
		bookings []string
		second   levels
	}{
		"right":                 {[]string{"a", "b"}, right},
		"two share a booking":   {[]string{"a", "a"}, right},
		"a sale is only held":   {[]string{"a", "b"}, levels{free: units{0, 1}, sold: units{2, 1}}},
		"a sale took no units":  {[]string{"a", "b"}, levels{free: units{1, 1}, sold: units{3, 1}}},
		"another item was sold": {[]string{"a", "b"}, levels{free: units{1, 0}, sold: units{2, 2}}},
	} {
		s := stockShop{copies: 2, levels: func(_ context.Context, server int) (levels, error) {
			return []levels{right, c.second}[server], nil
		}}
		noWait, cancel := context.WithCancel(t.Context())
		cancel()
		if err := s.audit(noWait, demand(claims), claims, bookings(c.bookings)); (err == nil) != (name == "right") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// The rivals must really make the checks for which the comparison gives them credit.
func TestRivalsOfADrop(t *testing.T) {
	d := Drop{Callers: 1, Batch: 1}
	stock := units{3, 1}
	sale := []claim{{key: "a", holder: "ada", basket: []line{{0, 2}, {1, 1}}}}
	refusals := map[string]claim{
		keyReused:   {key: "a", holder: "ada", basket: []line{{0, 1}}},
		unavailable: {key: "b", holder: "ben", basket: []line{{0, 1}, {1, 1}}}, // only its second line is short
	}
	for name, open := range map[string]stockSystem{"PostgreSQL": d.openPostgres, "Valkey": d.openValkey} {
		t.Run(name, func(t *testing.T) {
			err := newLab(t).Run(t.Context(), func(ctx context.Context, lab *process.Lab) error {
				s, err := open(ctx, lab, stock)
				if err != nil {
					return err
				}
				first, err := s.serve(ctx, 0, sale)
				if err != nil {
					return err
				}
				if retry, err := s.serve(ctx, 0, sale); err != nil || retry[0].booking != first[0].booking {
					t.Errorf("first %+v, then %+v, %v", first, retry, err)
				}
				for reason, c := range refusals {
					if _, err := s.serve(ctx, 0, []claim{c}); err == nil || !strings.Contains(err.Error(), reason) {
						t.Errorf("got %v, want %s", err, reason)
					}
				}
				return s.audit(ctx, stock, sale, first)
			})
			if errors.Is(err, exec.ErrNotFound) {
				t.Skip(err)
			}
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}
