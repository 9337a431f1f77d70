package input

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/boxoffice"
)

// CheckTermsURL rejects an address of terms that a page could not safely link to. The rules are those of a chart's pictures.
func CheckTermsURL(field, address string) error {
	if len(address) > boxoffice.MaxTermsURL || chart.CheckView(address) != nil {
		return Invalid(field, "must be a URL such as https://example.com/terms, or a path such as /terms, of at most %d bytes", boxoffice.MaxTermsURL)
	}
	return nil
}
