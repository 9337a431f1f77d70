package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
)

// pairs reads values of the form NAME=VALUE, where the value may be empty. want is the form for messages, e.g. "FROM=TO, e.g.
// A-1=C-7".
func pairs(texts []string, want string) (map[string]string, error) {
	all := make(map[string]string, len(texts))
	for _, text := range texts {
		name, value, ok := strings.Cut(text, "=")
		if name = strings.TrimSpace(name); !ok || name == "" {
			return nil, fmt.Errorf("%q: want %s", text, want)
		}
		if _, twice := all[name]; twice {
			return nil, fmt.Errorf("%s is given twice", name)
		}
		all[name] = strings.TrimSpace(value)
	}
	return all, nil
}

// counts reads values of the form NAME=N, as pairs does.
func counts(texts []string, want string) (map[string]int, error) {
	given, err := pairs(texts, want)
	if err != nil {
		return nil, err
	}
	all := make(map[string]int, len(given))
	for name, text := range given {
		if all[name], err = strconv.Atoi(text); err != nil {
			return nil, fmt.Errorf("%q: want %s", name+"="+text, want)
		}
	}
	return all, nil
}

// areaFlag names places in standing areas.
type areaFlag struct {
	Area []string `sep:"none" env:"-" placeholder:"AREA=N" help:"Places in a standing area, e.g. pit=2. Repeatable."`
}

func (f *areaFlag) areas() (areas []engine.AreaRequest, err error) {
	places, err := counts(f.Area, "--area AREA=N, e.g. pit=2")
	for _, id := range slices.Sorted(maps.Keys(places)) {
		areas = append(areas, engine.AreaRequest{AreaID: id, Quantity: places[id]})
	}
	return areas, err
}

// someSeats names seats and places of a booking.
type someSeats struct {
	Booking string   `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Seats   []string `arg:"" optional:"" placeholder:"SEAT" help:"Some of its seats. Without seats and --area: all that it has."`
	areaFlag
}

func (s *someSeats) body() (any, error) {
	areas, err := s.areas()
	return struct {
		SeatIDs []string             `json:"seat_ids,omitempty"`
		Areas   []engine.AreaRequest `json:"areas,omitempty"`
	}{s.Seats, areas}, err
}

// placesText lists seats, and places in areas.
func placesText(seats []string, areas []engine.AreaRequest) string {
	words := slices.Clone(seats)
	for _, a := range areas {
		words = append(words, fmt.Sprintf("%d × %s", a.Quantity, a.AreaID))
	}
	return strings.Join(words, ", ")
}

// moneyText returns "" for no money.
func moneyText(m *engine.Money) string {
	if m == nil || m.Currency == "" {
		return ""
	}
	return m.String()
}
