package commands

import (
	"maps"
	"testing"

	"github.com/usherhq/usher/engine"
)

func TestParseRoom(t *testing.T) {
	if room, err := parseRoom("5000,1200"); err != nil || room.MaxActive != 5000 || room.NewPerMinute != 1200 {
		t.Errorf("%+v, %v", room, err)
	}
	for _, text := range []string{"", "5000", "5000,", ",1200", "5000,1200,1", "-1,5", "a,b", "5000, 1200", "9999999999,1"} {
		if _, err := parseRoom(text); err == nil {
			t.Errorf("%q was taken for a waiting room", text)
		}
	}
}

func TestTiersInOneVariable(t *testing.T) {
	room := &engine.WaitingRoom{}
	err := (&roomFlags{Tier: []string{"gold=3:1,vip=1:1"}}).fill(room)
	if err != nil || !maps.Equal(room.Tiers, map[string]string{"gold": "3:1", "vip": "1:1"}) {
		t.Errorf("%v, %v", room.Tiers, err)
	}
}
