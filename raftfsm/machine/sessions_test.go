package machine

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
)

const hourMs = 3_600_000

// TestSessionsFollowAModel applies random commands, and goes on from a snapshot now and then.
func TestSessionsFollowAModel(t *testing.T) {
	type state struct {
		key              string
		started, revoked bool
		expires          int64
	}
	rapid.Check(t, func(t *rapid.T) {
		m := &Directory{Dir: directory.New(1)}
		now := int64(1)
		made := 0
		model := map[string]*state{}
		revokedKeys := map[string]bool{}
		apply := func(c directory.Command, succeeds bool) {
			var out shard.Result
			m.Dir.Apply(m.Dir.Advance(now), c, &out)
			if (out.Err == nil) != succeeds {
				t.Fatalf("%T %+v: %v", c, c, out.Err)
			}
		}
		keys := []string{"key_a", "key_b"}
		for _, id := range keys {
			apply(&directory.PutKey{ID: id, Name: "n", Role: "door"}, true)
		}
		anyID := func(t *rapid.T) string { return fmt.Sprint("ses_", rapid.IntRange(0, made).Draw(t, "session")) }
		t.Repeat(map[string]func(*rapid.T){
			"wait": func(t *rapid.T) { now += rapid.SampledFrom([]int64{1, hourMs / 2, hourMs}).Draw(t, "ms") },
			"put": func(t *rapid.T) {
				made++
				c := &directory.PutSession{ID: fmt.Sprint("ses_", made), Name: "n", Role: "door", Created: now, Expires: now + hourMs, Length: 2 * hourMs}
				c.KeyID = rapid.SampledFrom(append(keys, "")).Draw(t, "key")
				c.Link = rapid.Bool().Draw(t, "link")
				if !c.Link {
					c.Started = now
					c.Secret = [32]byte{1}
				}
				apply(c, !revokedKeys[c.KeyID])
				if !revokedKeys[c.KeyID] {
					maps.DeleteFunc(model, func(_ string, s *state) bool { return s.expires+hourMs <= now })
					model[c.ID] = &state{key: c.KeyID, started: !c.Link, expires: c.Expires}
				}
			},
			"use a link": func(t *rapid.T) {
				made++
				c := &directory.UseLink{ID: anyID(t), Token: [32]byte{rapid.ByteMax(1).Draw(t, "token")}, Secret: [32]byte{2, byte(made), byte(made >> 8)}, At: now}
				s := model[c.ID]
				works := s != nil && !s.started && !s.revoked && now < s.expires && c.Token == [32]byte{}
				apply(c, works)
				apply(c, works)
				if works { // a retry has the same result
					s.started = true
					s.expires = now + 2*hourMs
				}
			},
			"revoke": func(t *rapid.T) {
				id := anyID(t)
				apply(&directory.RevokeSession{ID: id}, model[id] != nil)
				if model[id] != nil {
					model[id].revoked = true
				}
			},
			"revoke a key": func(t *rapid.T) {
				id := rapid.SampledFrom(keys).Draw(t, "key")
				apply(&directory.RevokeKey{ID: id}, true)
				revokedKeys[id] = true
				for _, s := range model {
					s.revoked = s.revoked || s.key == id
				}
			},
			"snapshot": func(t *rapid.T) {
				var b bytes.Buffer
				_, _ = m.Freeze().WriteTo(&b)
				restored := New(0, 1).(*Directory)
				if err := restored.Restore(&b); err != nil || restored.Digest() != m.Digest() {
					t.Fatalf("the snapshot differs: %v", err)
				}
				m.Dir = restored.Dir
			},
			"": func(t *rapid.T) {
				if got := len(m.Dir.Sessions()); got != len(model) {
					t.Fatalf("%d sessions, want %v", got, slices.Sorted(maps.Keys(model)))
				}
				for id, want := range model {
					s := m.Dir.Session(id)
					if got := (state{s.KeyID, s.Started != 0, s.Revoked != 0, s.Expires}); got != *want || m.Dir.IsRevoked(apikey.Of(id)) != want.revoked {
						t.Fatalf("%s is %+v, want %+v", id, got, *want)
					}
				}
			},
		})
	})
}

func TestLinksHaveRoomWhenPeopleHaveNone(t *testing.T) {
	d := directory.New(1)
	session := func(n int) directory.Session {
		return directory.Session{ID: fmt.Sprint("ses_", n), Name: "n", Role: "door", Subject: fmt.Sprint(n), Created: 1, Expires: 2}
	}
	put := func(n int, link bool) error {
		s := session(n)
		out := shard.Result{}
		s.Link = link
		d.Apply(1, (*directory.PutSession)(&s), &out)
		return out.Err
	}
	for n := range directory.MaxSessions - 1 {
		d.RestoreSession(session(n))
	}
	if got := []error{put(-1, false), put(-2, true), put(-3, true)}; !slices.Equal(got, []error{directory.ErrTooManySessions, nil, directory.ErrTooManySessions}) {
		t.Error(got)
	}
}
