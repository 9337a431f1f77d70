package directory

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestProfilesAreSetInPartsAndLimited(t *testing.T) {
	d := New(1)
	for i := range MaxProfiles - 1 {
		d.profiles = append(d.profiles, &Profile{Venue: fmt.Sprintf("v%04d", i), Details: "{}"})
	}
	arena := &SetProfile{Venue: "arena", Details: "{}", SetDetails: true}
	wantResult(t, d, &SetProfile{Profile: Profile{"hall", "details", "ignored"}, SetDetails: true}, nil)
	wantResult(t, d, arena, inventory.ErrBadRequest)
	before := d.Profiles()
	wantResult(t, d, &SetProfile{Profile: Profile{"hall", "ignored", "logo"}, SetLogo: true}, nil)
	if got := d.Profile("hall"); got != (Profile{"hall", "details", "logo"}) || *before[0] != (Profile{"hall", "details", ""}) {
		t.Errorf("the profile is %v, and %v for an earlier reader", got, before[0])
	}
	wantResult(t, d, &SetProfile{Venue: "hall", SetDetails: true, SetLogo: true}, nil)
	wantResult(t, d, arena, nil) // an empty profile takes no room
}
