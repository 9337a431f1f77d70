package directory

import (
	"errors"
	"fmt"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func wantResult(t *testing.T, d *Directory, c Command, want error) {
	t.Helper()
	var out shard.Result
	d.Apply(1000, c, &out)
	if !errors.Is(out.Err, want) {
		t.Fatalf("%+v: %v, want %v", c, out.Err, want)
	}
}

func doorStaff(id string, revision uint32) *PutStaff {
	return &PutStaff{Staff{ID: id, Email: id + "@example.org", Name: id, Role: "door", Revision: revision}, revision - 1}
}

func staffLink(id, staffID string, revision uint32) *PutStaffLink {
	return &PutStaffLink{Session{ID: id, Name: staffID, Role: "door", Subject: staffID, Link: true, Created: 1000, Expires: 2000}, revision}
}

func TestStaffCommandsCheckTheRevision(t *testing.T) {
	d := New(1)
	wantResult(t, d, &PutStaff{}, inventory.ErrBadRequest)
	wantResult(t, d, doorStaff("ada", 1), nil)
	wantResult(t, d, doorStaff("ada", 1), ErrConflict)
	before := d.Staff()
	wantResult(t, d, doorStaff("ada", 2), nil)
	wantResult(t, d, doorStaff("ada", 2), ErrConflict)
	wantResult(t, d, staffLink("overtaken", "ada", 1), ErrUnknownStaff)
	wantResult(t, d, &RemoveStaff{"ada"}, nil)
	wantResult(t, d, &RemoveStaff{"ada"}, nil)
	wantResult(t, d, staffLink("late", "ada", 2), ErrUnknownStaff)
	wantResult(t, d, doorStaff("ada", 3), ErrUnknownStaff)
	wantResult(t, d, doorStaff("ada", 1), ErrUnknownStaff)
	if len(d.Staff())+len(d.Sessions()) != 0 || before[0].Revision != 1 {
		t.Errorf("staff %v, sessions %v, and an earlier reader sees %+v", d.Staff(), d.Sessions(), before[0])
	}
}

func TestRemovalRevokesOnlyThePersonsLinks(t *testing.T) {
	d := New(1)
	atProvider := PutSession(staffLink("provider", "ada", 1).Session)
	atProvider.Link = false
	for _, c := range []Command{doorStaff("ada", 1), doorStaff("bob", 1), staffLink("hers", "ada", 1), staffLink("his", "bob", 1), &atProvider, &RemoveStaff{"ada"}} {
		wantResult(t, d, c, nil)
	}
	for id, want := range map[string]bool{"hers": true, "his": false, "provider": false} {
		if got := d.Session(id).Revoked != 0; got != want {
			t.Errorf("%s is revoked: %t", id, got)
		}
	}
}

func TestStaffLimits(t *testing.T) {
	d := New(1)
	for i := range MaxStaff {
		d.staff = append(d.staff, &doorStaff(fmt.Sprint(i), 1).Staff)
	}
	wantResult(t, d, doorStaff("ada", 1), ErrTooManyStaff)
	wantResult(t, d, doorStaff("7", 2), nil)
	for i := range MaxOwnSessions - 1 {
		d.RestoreSession(staffLink(fmt.Sprint(i), "7", 2).Session)
	}
	wantResult(t, d, staffLink("last", "7", 2), nil)
	wantResult(t, d, staffLink("last", "7", 2), nil)
	wantResult(t, d, staffLink("more", "7", 2), ErrTooManySessions)
	wantResult(t, d, (*PutSession)(&staffLink("by an admin", "7", 2).Session), nil)
}
