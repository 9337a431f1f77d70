package features

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
)

// key returns the key of a rate's item.
func (r rate) key() string {
	return fmt.Sprintf("%s %v%% %s", r.name, float64(r.millionths)/(million/100), map[bool]string{true: "included", false: "added"}[r.included])
}

// enterTax adds an entry to the items by rate, and its tax to the items with these keys.
func (k *accounts) enterTax(currency string, e ledger.Entry, keys map[report.By]string) {
	c := costOf(e.Tax, e.Amount)
	net := netOf(e)
	for by, key := range keys {
		k.taxes[item{currency, by, key}] = k.taxes[item{currency, by, key}].plus(net)
	}
	var listed int64
	var listedNet cost
	add := func(key string, amount int64, ofNet cost) {
		at := item{currency, report.ByTax, key}
		e.Amount = amount
		listed += amount
		listedNet = listedNet.plus(ofNet)
		k.rows[at] = k.rows[at].plus(rowOfEntry(e))
		k.taxes[at] = k.taxes[at].plus(ofNet)
	}
	for i, r := range rates {
		if c.base[i] != 0 || c.tax[i] != 0 {
			one := cost{gross: net.base[i] + net.tax[i]}
			one.base[i] = net.base[i]
			one.tax[i] = net.tax[i]
			add(r.key(), c.base[i]+c.tax[i], one)
		}
	}
	add("", c.untaxed, untaxed(net.untaxed))
	add(report.TaxOverlap, c.gross-listed, net.minus(listedNet))
}

func (k *accounts) compareTax(at item, f report.Figures) error {
	if slices.Contains(byTicket, at.by) || at.by == report.ByVoucher && k.mixedVouchers { // the former show no tax
		return nil
	}
	return attempt(func() { same(costOf(f.Tax, f.Net.Amount), k.taxes[at], "the tax") })
}
