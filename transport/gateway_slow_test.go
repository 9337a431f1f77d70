//go:build slow

package transport

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// ofNodes are the tests whose expectations cannot hold behind a gateway.
var ofNodes = []string{
	"TestSuitesThroughGateway", "TestGateway.*", "TestNoClientMisreportsAnOutcome", // these start their own
	"TestClosingTheEngineClosesWebsockets",           // a gateway keeps its clients when a node stops
	"TestEnginePanics",                               // or panics
	"TestClosedWithoutKeys", "TestOwnEngineIsServed", // these nodes can have no gateway: one has no key for it, the other only Hold
	"TestAPIPort.*", "TestOwnCheckMayReadTheBody", "TestHTTPS", "TestAFailedAcceptEndsNoListener", // need the API-only listener
	"TestOversizedBodiesAreNotRead", // a chunk that is too long and never ends gets 408 instead of 413

	// A node that is starting accepts no link, so the 503 has the code no_quorum.
	"TestNobodyIsTrustedBeforeKeysAreRead",

	// These count within one process what is then divided between two.
	"TestCallsAreMeasured", "TestUnreadResponses.*", "TestBodiesHaveAShare", "TestSlotsHaveAShare", "TestReadsTakeTurns",
	"TestEveryCallPaysForItsCost",
}

// TestSuitesThroughGateway runs this package's tests again, with the same expectations, against gateways.
func TestSuitesThroughGateway(t *testing.T) {
	t.Parallel()
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^Test", "-test.skip=^("+strings.Join(ofNodes, "|")+")$")
	again.Env = append(os.Environ(), "USHER_TEST_GATEWAY=1")
	if out, err := again.CombinedOutput(); err != nil {
		t.Errorf("with USHER_TEST_GATEWAY=1: %v\n%s", err, out)
	}
}
