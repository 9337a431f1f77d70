package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/shard"
)

func TestOlderNodesGetNoShrinkAndNoChannel(t *testing.T) {
	if (&ChangeHold{Shrink: true}).MinVersion() != shard.LineageVersion || (&ChangeTickets{Channel: "fans"}).MinVersion() != shard.LineageVersion {
		t.Error("a command is not gated")
	}
	if (&ChangeHold{Hold: 1}).MinVersion()+(&ChangeTickets{Action: ActionExchange}).MinVersion() != 0 {
		t.Error("a released command is gated")
	}
}
