//go:build slow

package transport

import "testing"

func TestEachFormOfABuyerHasItsPermissions(t *testing.T) {
	for name, form := range buyerForms {
		t.Run(name, func(t *testing.T) { checkBuyerForm(t, form, "http", "api", "batch", "socket") })
	}
}
