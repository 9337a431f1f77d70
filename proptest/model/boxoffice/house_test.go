package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"github.com/usherhq/usher/shard/boxoffice"
)

func TestOfficeAgainstModel(t *testing.T) {
	t.Parallel()
	property.Check(t, NewHouse)
}

// TestOfficeFromSeeds makes longer runs, and shows that the steps reach what they are for.
func TestOfficeFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"sold", "claimed as a span", "claimed as a plain span", "late payment", "imported", "some tickets cancelled", "move", "refunded move", "paid move", "failed move", "moved inside", "resold", "taken back",
		"given back from inside", "given back again", "undone", "came back", "offered", "offered after the queue", "seats taken out", "refunded with the event", "archived", "page evicted",
		boxoffice.ErrVoucherUsedUp.Error(), boxoffice.ErrTooManyVouchers.Error(), boxoffice.ErrAlreadyCheckedIn.Error(), boxoffice.ErrTicketEnded.Error(),
		boxoffice.ErrVoucherExpired.Error(), boxoffice.ErrVoucherTooSmall.Error(), "offered with the voucher", "offered without the voucher", "offered again",
		"resold at the capture", "for resale again", "booking erased", "party erased", "mail accepted", "mail rejected", "mail without an address",
		"prepaid", "prepaid after a failure", "prepaid left to the driver", "confirmed", "confirmed late", "confirmation refused",
		boxoffice.ErrEventCancelled.Error(), boxoffice.ErrSettingsChanged.Error(), shard.ErrPaymentOpen.Error(),
	)
	property.Seeds(t, 6, 200, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(200, property.Stepper(h), h.Thaw)
	})
}
