//go:build linux

package load

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

func TestStaysAudit(t *testing.T) {
	stays := []stay{{"ada", 0, 0, 1}, {"bob", 0, 1, 1}, {"eve", noRoom, 1, 2}}
	stored := []roomNight{{0, 0}, {0, 1}, {1, 1}, {1, 2}}
	for _, c := range []struct {
		fault string
		rooms []int
		taken []roomNight
	}{
		{"", []int{0, noRoom, 1}, stored},
		{"", []int{0}, stored[:2]},
		{"booked twice", []int{0, 0, 1}, stored},
		{"booked twice", []int{0, noRoom, 0}, stored},
		{"wrong room", []int{1, 0}, stored},
		{"wrong room", []int{0, noRoom, 2}, stored},
		{"ada was refused", []int{noRoom}, nil},
		{"eve was refused", []int{0, noRoom, noRoom}, stored[:2]},
		{"no guest has got it", []int{0, noRoom}, stored},
		{"but 3 are taken", []int{0, noRoom, 1}, stored[:3]},
		{"but 5 are taken", []int{0, noRoom, 1}, append(slices.Clone(stored), stored[0])},
	} {
		err := Stays{Rooms: 2}.audit(stays, c.rooms, c.taken)
		if (err == nil) != (c.fault == "") || err != nil && !strings.Contains(err.Error(), c.fault) {
			t.Errorf("the rooms %v: got %v, want %q", c.rooms, err, c.fault)
		}
	}
}

// The load must be able to cause a double booking, or its audit would show nothing.
func TestStaysFailWithoutTheConstraint(t *testing.T) {
	for _, search := range []bool{false, true} {
		s := Stays{Rooms: 10, Nights: 30, Search: search, Connections: 4, Batch: 1}
		err := newLab(t).Run(t.Context(), func(ctx context.Context, lab *process.Lab) error {
			conns, err := tunedPostgres(ctx, lab, s.Connections, noStandbys)
			defer closeAll(ctx, conns)
			if err != nil {
				return err
			}
			if _, err := conns[0].Exec(ctx, staysSQL+"ALTER TABLE stays DROP CONSTRAINT stays_room_during_excl"); err != nil {
				return err
			}
			_, err = s.sell(ctx, &postgresHotel{Stays: s, conns: conns}, nil, time.Minute)
			return err
		})
		if err == nil || !strings.Contains(err.Error(), "booked twice") {
			t.Errorf("search %v: got %v, want a double booking", search, err)
		}
	}
}

func TestStaysFillFourFifths(t *testing.T) {
	s := Stays{Rooms: 500, Nights: 365}
	stays := s.stays(1)
	if !slices.Equal(stays, s.stays(1)) {
		t.Error("one seed gives different stays")
	}
	wanted := make(map[roomNight]bool)
	for i, stay := range stays {
		if nights := stay.last - stay.first + 1; nights < 1 || nights > longestStay || stay.last >= s.Nights {
			t.Fatalf("stay %d is %+v", i, stay)
		}
		isRival := i%rivalEvery == rivalEvery-1
		for night := stay.first; night <= stay.last; night++ {
			if wanted[roomNight{stay.room, night}] != isRival {
				t.Fatalf("stay %d is %+v, but only rivals may overlap, and they must", i, stay)
			}
			wanted[roomNight{stay.room, night}] = true
		}
	}
	if percent := 100 * len(wanted) / (s.Rooms * s.Nights); percent < 79 || percent > 80 {
		t.Errorf("the stays fill %d %% of the hotel", percent)
	}
}
