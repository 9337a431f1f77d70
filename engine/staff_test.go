package engine_test

import (
	"bytes"
	"image"
	"image/png"
	"reflect"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/venue"
)

func TestStaffAndProfilesSurviveASnapshotAndARestore(t *testing.T) {
	ctx := t.Context()
	box := new(enginetest.Mailbox)
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Mail: box}
	e := start(t, cfg)
	var drawn bytes.Buffer
	noError(t, png.Encode(&drawn, image.NewGray(image.Rect(0, 0, 8, 8))))
	logo := append(drawn.Bytes(), make([]byte, 60<<10-drawn.Len())...)
	must(boxoffice.Of(e).SetVenueLogo(ctx, "hall", logo))(t)
	profile := must(boxoffice.Of(e).SetVenueProfile(ctx, venue.Profile{VenueID: "hall", Name: "Town Hall"}))(t)
	request := access.NewStaff{Email: "ada@example.org", Name: "Ada", Role: access.Door, Venues: []string{"hall"}, IdempotencyKey: "k"}
	ada := must(e.Access().AddStaff(ctx, request))(t)
	enginetest.Drain(t, e)
	session := must(e.Access().SignInWithLink(ctx, box.Take()[0].Link))(t)
	ada = must(e.Access().ChangeStaff(ctx, access.StaffChange{StaffID: ada.StaffID, Name: new("Ada King")}))(t)

	restored, _ := restore(t, backupOf(t, e), engine.RestoreOptions{})
	noError(t, e.Snapshot(0))
	e = reopen(t, e, cfg)
	wantIs(t, "the session after a restart", errOf(e.Access().RecogniseSession(ctx, session.Secret)), nil)
	for name, e := range map[string]*engine.Engine{"snapshot": e, "restore": restored} {
		if got := must(boxoffice.Of(e).VenueProfile(ctx, "hall"))(t); got != profile || !bytes.Equal(must(boxoffice.Of(e).VenueLogo(ctx, "hall"))(t).Data, logo) {
			t.Errorf("%s: the profile is %+v, or its logo differs", name, got)
		}
		must(e.Access().AddStaff(ctx, request))(t) // a late retry
		if got := must(e.Access().Staff(ctx))(t); !reflect.DeepEqual(got, []access.Staff{ada}) {
			t.Errorf("%s: the staff are %+v", name, got)
		}
		must(e.Access().ChangeStaff(ctx, access.StaffChange{StaffID: ada.StaffID, Role: new(access.Viewer)}))(t)
		wantIs(t, name, errOf(e.Access().RecogniseSession(ctx, session.Secret)), access.ErrSessionEnded)
		office := boxoffice.Of(e)
		if n := testing.AllocsPerRun(1000, func() { _, _ = office.VenueProfile(ctx, "hall") }); n > 3 {
			t.Errorf("%s: reading the profile allocates %v times, as if it were decoded again", name, n)
		}
	}
}
