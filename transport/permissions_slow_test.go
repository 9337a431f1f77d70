//go:build slow

package transport

import (
	"testing"
)

// TestWhoMayCallInOtherWays is TestWhoMayCall for the API-only listener, batches and websockets.
func TestWhoMayCallInOtherWays(t *testing.T) {
	t.Parallel()
	checkRights(t, "api", "batch", "socket")
}
