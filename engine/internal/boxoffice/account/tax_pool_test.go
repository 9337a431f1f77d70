package account

import (
	"reflect"
	"testing"

	"github.com/usherhq/usher/engine/tax"
)

// An emptied bucket has no rates, and must not be taken for that of the untaxed fees.
func TestKeepingAllFeesLeavesNone(t *testing.T) {
	vat := tax.Key{Name: "vat", Rate: tax.Rate{Percent: 25_0000, Included: true}}
	taxedFee := bucket{Fee: true, Breakdown: tax.Breakdown{Net: 200, Amount: 50, Gross: 250, Rates: []tax.Item{{Key: vat, Base: 200, Amount: 50}}}}
	untaxedFee := bucket{Fee: true, Breakdown: tax.Breakdown{Net: 150, Gross: 150, Untaxed: 150}}
	tickets := bucket{Breakdown: tax.Breakdown{Net: 1000, Gross: 1000, Untaxed: 1000}}

	p := Pool{taxedFee, untaxedFee, tickets}.times(1)
	p.takeFeesFirst(400)
	if want := (Pool{tickets}); !reflect.DeepEqual(p, want) {
		t.Errorf("the pool has %s, want %s", p.note(), want.note())
	}
}
