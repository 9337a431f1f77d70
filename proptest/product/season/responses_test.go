//go:build slow

package season

// The parts of the API's responses that the theatre reads. They are its own types, so that a changed name in JSON fails the test.

type money struct {
	Amount   int64  `json:"amount"`
	Currency string `json:"currency"`
}

func euros(cents int64) money { return money{cents, "EUR"} }

type event struct {
	SettingsVersion int `json:"settings_version"`
	Status          string
	Seats           struct{ Available int }
	Refunds         struct{ Total, Done, Failed int }
}

type hold struct {
	HoldID   string   `json:"hold_id"`
	EventID  string   `json:"event_id"`
	HolderID string   `json:"holder_id"`
	SeatIDs  []string `json:"seat_ids"`
	Amount   money
}

type booking struct {
	BookingID     string `json:"booking_id"`
	EventID       string `json:"event_id"`
	HolderID      string `json:"holder_id"`
	PaymentStatus string `json:"payment_status"`
	Status        string
	Amount        money
	Refunded      money
	Tickets       []ticket
}

type ticket struct {
	TicketID    string `json:"ticket_id"`
	BookingID   string `json:"booking_id"` // only in the list for the doors
	SeatID      string `json:"seat_id"`
	AreaID      string `json:"area_id"`
	CheckedInAt string `json:"checked_in_at"`
	Signed      string `json:"ticket"` // only among a booking's signed tickets
	Price       money
}

// place returns the id of the ticket's seat or area.
func (t ticket) place() string { return t.SeatID + t.AreaID }

type seatMap struct {
	Seats []seatStatus
	Areas []areaStatus
}

type seatStatus struct {
	SeatID string `json:"seat_id"`
	Status string
}

type areaStatus struct {
	AreaID                                string `json:"area_id"`
	Capacity, Free, Held, Booked, Blocked int
}
