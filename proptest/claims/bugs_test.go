//go:build slow && !race

package claims

import (
	"testing"

	"github.com/usherhq/usher/proptest/plant"
)

func TestClaimBugsAreNoticed(t *testing.T) {
	t.Parallel()
	plant.MustFailTests(t, "^Test(ClaimsAgainstModel|LostClaimsStayOutOfTheLog)$")
}

func TestBugsCanBePlanted(t *testing.T) {
	t.Parallel()
	plant.MustCompile(t)
}
