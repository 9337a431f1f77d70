package jsonsize_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/jsonsize"
)

func TestSizeIsCloseToTheEncoding(t *testing.T) {
	long := strings.Repeat("<a", 500)
	for _, v := range []any{
		long, json.RawMessage(`"` + long + `"`), map[string][]string{"items": {long, long}},
		&engine.Booking{BookingID: "bk_1", BookedAt: time.Now(), Tickets: []engine.Ticket{{TicketID: "tk_1", Name: long}}},
	} {
		text, err := json.Marshal(v)
		if n := jsonsize.Of(v); err != nil || n < len(text)*3/4 || n > len(text)*3/2 {
			t.Errorf("a %T of %d bytes is estimated at %d: %v", v, len(text), n, err)
		}
	}
}
