//go:build linux

package load

import (
	"context"
	"errors"
	"os/exec"
	"testing"

	"github.com/usherhq/usher/cmd/internal/process"
)

func TestAuditOfSales(t *testing.T) {
	claims := []claim{{quantity: 2, seats: []int{0, 1}}, {quantity: 2, seats: []int{2, 3}}}
	for name, c := range map[string]struct {
		book     bool
		bookings [2]string
		booked   int   // on the second server
		free     []int // likewise
		passes   bool
	}{
		"sales":                  {true, [2]string{"a", "b"}, 4, []int{4, 5}, true},
		"claims":                 {false, [2]string{}, 0, []int{4, 5}, true},
		"a sale has no booking":  {true, [2]string{"a", ""}, 4, []int{4, 5}, false},
		"two share a booking":    {true, [2]string{"a", "a"}, 4, []int{4, 5}, false},
		"a replica only holds":   {true, [2]string{"a", "b"}, 2, []int{4, 5}, false},
		"a replica booked twice": {true, [2]string{"a", "b"}, 6, []int{4, 5}, false},
		"other seats are booked": {true, [2]string{"a", "b"}, 4, []int{2, 3}, false},
	} {
		s := shop{
			servers: process.Tier{{Name: "first"}, {Name: "second"}},
			free:    func(_ context.Context, server int) ([]int, error) { return [][]int{{4, 5}, c.free}[server], nil },
			booked: func(_ context.Context, server int) (int, error) {
				if server == 0 && c.book {
					return 4, nil
				}
				return c.booked, nil
			},
		}
		responses := []response{{seats: []int{0, 1}, booking: c.bookings[0]}, {seats: []int{2, 3}, booking: c.bookings[1]}}
		noWait, cancel := context.WithCancel(t.Context())
		cancel()
		if err := (Backend{Seats: 6, Book: c.book}).audit(noWait, s, claims, responses); (err == nil) != c.passes {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// Valkey must really make the checks for which the comparison gives it credit.
func TestValkeyBooksAHoldOnce(t *testing.T) {
	b := Backend{Seats: 60, Callers: 1, Batch: 1, Book: true}
	claims := b.claims()
	err := newLab(t).Run(t.Context(), func(ctx context.Context, lab *process.Lab) error {
		var group redisGroup
		defer group.disconnect()
		if err := group.open(ctx, lab, "valkey-server", backendServers, b.real(), claims); err != nil {
			return err
		}
		v, err := newValkeyBackend(ctx, b, &group)
		if err != nil {
			return err
		}
		defer v.client.Close()
		first, err := v.serve(ctx, 0, claims[:1])
		if err != nil {
			return err
		}
		retry, err := v.serve(ctx, 0, claims[:1])
		if err != nil || retry[0].booking != first[0].booking {
			t.Errorf("first %+v, then %+v, %v", first, retry, err)
		}
		if err := v.book(ctx, claims[1:2], make([]response, 1)); err == nil {
			t.Error("a buyer without a hold got a booking")
		}
		return b.audit(ctx, shop{servers: group.servers, free: group.free, booked: group.booked}, claims, first)
	})
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
}
