package settings

import (
	"testing"

	"github.com/usherhq/usher/engine/pricing"
)

// A booking's tickets are priced again from the stored settings whenever they are read.
func TestOlderSettingsKeepTheirRounding(t *testing.T) {
	was, err := Read("hall", []byte(`{"prices":{"stalls":{"amount":12250,"currency":"KWD"}},"vouchers":{"V":{"percent":15}}}`))
	if err != nil {
		t.Fatal(err)
	}
	next := was
	next.Rounded = true
	for want, s := range map[int64]*Settings{10_412: &was, 10_410: &next} {
		if got := s.Pricing().Price([]pricing.Place{{Category: "stalls"}}, "V").Amount; got.Amount != want {
			t.Errorf("the seat costs %v, want %d", got, want)
		}
	}
	if was.SamePrices(&next) {
		t.Error("a change would not keep the older settings")
	}
}
