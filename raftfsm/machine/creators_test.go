package machine

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/apikey"
)

// callersDirectory applies the commands of keys and sessions.
type callersDirectory struct {
	*testing.T
	m   *Directory
	now int64
}

func newCallersDirectory(t *testing.T, version uint32) *callersDirectory {
	d := &callersDirectory{T: t, m: &Directory{Dir: directory.New(1)}, now: 1}
	d.want(nil, "", &directory.RaiseVersion{Version: version})
	d.want(nil, "", adminKey("key_root"))
	return d
}

func (d *callersDirectory) want(want error, caller string, c command.Command) {
	d.Helper()
	var out command.Result
	d.m.Apply(d.m.Advance(d.now), &command.Envelope{Cmd: c, APIKey: apikey.Of(caller)}, &out)
	if !errors.Is(out.Err, want) {
		d.Fatalf("%T %+v: %v, want %v", c, c, out.Err, want)
	}
}

func (d *callersDirectory) throughSnapshot() {
	d.Helper()
	before := d.m.Digest()
	var snapshot bytes.Buffer
	_, err := d.m.Freeze().WriteTo(&snapshot)
	if err := errors.Join(err, d.m.Restore(&snapshot)); err != nil || d.m.Digest() != before {
		d.Fatalf("the snapshot has another state: %v", err)
	}
}

func adminKey(id string) *directory.PutKey {
	return &directory.PutKey{ID: id, Name: "n", Role: "admin"}
}

// Each session makes a link for the next and is forgotten, so only pruning keeps the record small.
func TestDependentsOutlastTheSessionsBetween(t *testing.T) {
	d := newCallersDirectory(t, directory.CreatorsVersion)
	d.want(nil, "", &directory.PutSession{ID: "ses_0", Name: "n", Role: "admin", Created: 1, Started: 1, Expires: 1 << 50})
	const sessions = 1000
	for n := 1; n <= sessions; n++ {
		d.now += hourMs
		d.want(nil, fmt.Sprint("ses_", n-1), &directory.PutSession{ID: fmt.Sprint("ses_", n), Name: "n", Role: "admin", Link: true, Created: d.now, Expires: d.now + hourMs})
	}
	d.want(nil, fmt.Sprint("ses_", sessions), adminKey("key_last"))
	d.throughSnapshot()
	if n := len(d.m.Dir.Freeze().Creations); n > sessions/3 {
		t.Errorf("%d creations are kept", n)
	}

	end := &directory.EndAccess{Kind: directory.OfSession, ID: "ses_0"}
	d.want(directory.ErrHasDependents, "key_root", end)
	end.Cascade = true
	d.want(nil, "key_root", end)
	d.want(apikey.ErrRevoked, "key_last", adminKey("key_late"))
	d.want(apikey.ErrRevoked, fmt.Sprint("ses_", sessions), adminKey("key_late"))
}

// A replica of the previous release must reach the same state.
func TestNoCreatorsBeforeTheirVersion(t *testing.T) {
	d := newCallersDirectory(t, directory.CreatorsVersion-1)
	d.want(nil, "key_root", &directory.PutKey{ID: "key_shop", Name: "n", Role: "shop", Venues: []string{"hall"}})
	d.want(nil, "key_shop", &directory.SetOrigins{Venue: "hall", Origins: []string{"https://a.example"}})
	if creations := d.m.Dir.Freeze().Creations; len(creations) > 0 {
		t.Errorf("recorded %v", creations)
	}
}

func TestDelayedListBringsNoOriginBack(t *testing.T) {
	d := newCallersDirectory(t, directory.CreatorsVersion)
	d.want(nil, "key_root", &directory.PutKey{ID: "key_shop", Name: "n", Role: "shop", Venues: []string{"hall"}})
	list := &directory.SetOrigins{Venue: "hall", Origins: []string{"https://a.example"}}
	d.want(nil, "key_root", list)
	d.want(nil, "key_shop", list)
	d.want(nil, "key_root", &directory.SetOrigins{Venue: "hall"})
	d.want(directory.ErrConflict, "key_shop", list)
}
