//go:build slow

package waitroom

import "testing"

func TestManyRandomWalks(t *testing.T) { walkSeeds(t, 30) }
