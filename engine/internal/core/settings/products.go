package settings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard/inventory"
)

func ProductOf(areaID string) string {
	product, _, _ := strings.Cut(areaID, ".")
	return product
}

// PerProduct returns a map that callers must not change.
func (s *Settings) PerProduct() map[string]int {
	if s.Limits == nil {
		return nil
	}
	return s.Limits.PerProduct
}

// ProductLimits returns nil if no area of the chart has a limit.
func (s *Settings) ProductLimits(x *chart.Index) *inventory.ProductLimits {
	var limits inventory.ProductLimits
	firstArea := make(map[string]uint32)
	for i, area := range x.Areas() {
		product := ProductOf(area.AreaID)
		places := s.PerProduct()[product]
		if places == 0 {
			continue
		}
		if _, seen := firstArea[product]; !seen {
			firstArea[product] = uint32(i)
		}
		limits = append(limits, make(inventory.ProductLimits, i-len(limits))...) // the areas without a limit
		limits = append(limits, inventory.ProductLimit{Product: firstArea[product], Places: uint32(places)})
	}
	if limits == nil {
		return nil
	}
	return &limits
}

// CheckProductNames rejects a new limit whose product looks like a misspelling of one without a limit, which would be sold without
// any. was is nil for a new event.
func (s *Settings) CheckProductNames(was *Settings, x *chart.Index) error {
	unknown, inChart := s.unknownProducts(was, x)
	if len(unknown) == 0 {
		return nil
	}
	for _, existing := range input.SortedKeys(inChart) {
		i := slices.IndexFunc(unknown, func(product string) bool { return isMisspelling(product, existing) })
		if i >= 0 && s.PerProduct()[existing] == 0 {
			return input.Invalid("limits.per_product."+unknown[i], "limits nothing: did you mean %q? If it is another product, add that first", existing)
		}
	}
	return nil
}

// isMisspelling allows one wrong letter in three, and two at most.
func isMisspelling(typed, name string) bool {
	allowed := min(len(name)/3, 2)
	if max(len(typed)-len(name), len(name)-len(typed)) > allowed {
		return false
	}
	return levenshtein.ComputeDistance(strings.ToLower(typed), strings.ToLower(name)) <= allowed
}

// ProductWarnings warns of new limits for products that the chart lacks. was is nil for a new event.
func (s *Settings) ProductWarnings(was *Settings, x *chart.Index) (warnings []chart.Problem) {
	unknown, _ := s.unknownProducts(was, x)
	for _, product := range unknown {
		warnings = append(warnings, chart.Problem{
			Where:   "limits.per_product." + product,
			Problem: fmt.Sprintf("limits nothing yet: no item or area is named %q or begins with %q", product, product+"."),
		})
	}
	return warnings
}

// unknownProducts returns none for an empty chart, because a stock's limits are often set before its first delivery.
func (s *Settings) unknownProducts(was *Settings, x *chart.Index) (unknown []string, inChart map[string]bool) {
	if len(s.PerProduct()) == 0 || x.Len()+len(x.Areas()) == 0 {
		return nil, nil
	}
	inChart = make(map[string]bool)
	for _, area := range x.Areas() {
		inChart[ProductOf(area.AreaID)] = true
	}
	for _, product := range input.SortedKeys(s.PerProduct()) {
		isNew := was == nil || was.PerProduct()[product] == 0
		if isNew && !inChart[product] {
			unknown = append(unknown, product)
		}
	}
	return unknown, inChart
}

func checkProducts(l *eventspec.Limits) error {
	for _, product := range input.SortedKeys(l.PerProduct) {
		if err := input.CheckID("limits.per_product", product); err != nil {
			return err
		}
		if ProductOf(product) != product {
			return input.Invalid("limits.per_product", "%q has a dot: a product is an item's name up to its first dot, here %q", product, ProductOf(product))
		}
		if err := input.InRange("limits.per_product."+product, l.PerProduct[product], 1, maxPerHolder); err != nil {
			return err
		}
	}
	return nil
}
