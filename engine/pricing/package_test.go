package pricing

import "testing"

func TestPackageShares(t *testing.T) {
	for _, c := range []struct {
		price          Money
		nights, larger int // how many shares there are, and how many of them are large
		large, small   int64
	}{
		{Money{Amount: 500_00, Currency: "EUR"}, 19, 11, 26_32, 26_31},
		{Money{Amount: 10_000, Currency: "KWD"}, 3, 1, 3_340, 3_330},
		{Money{Amount: 2, Currency: "JPY"}, 60, 2, 1, 0},
	} {
		for night := range c.nights {
			want := c.small
			if night < c.larger {
				want = c.large
			}
			if got, _ := (Package{Prices: map[string]Money{"stand": c.price}, Night: night, Nights: c.nights}).Share("stand", ""); got != want {
				t.Errorf("night %d of %d for %v costs %d, want %d", night, c.nights, c.price, got, want)
			}
		}
	}
}
