package engine_test

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"

	"github.com/usherhq/usher/engine"
)

// A backup is made while the engine sells, and restored into a new data directory.
func ExampleEngine_Backup() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	booking := sellExample(e, eventID, "ada", "A-1", "A-2")

	var backup bytes.Buffer
	if err := e.Backup(ctx, &backup); err != nil {
		log.Fatal(err)
	}

	dir := orExit(os.MkdirTemp("", "usher"))
	defer os.RemoveAll(dir)
	orExit(engine.Restore(ctx, bytes.NewReader(backup.Bytes()), dir, engine.RestoreOptions{}))
	restored := orExit(engine.Open(ctx, engine.Config{Dir: dir}))
	defer restored.Close()

	fmt.Println(orExit(restored.BookingByID(ctx, booking.BookingID)).SeatIDs)
	fmt.Println("isolated:", restored.Admin().Isolated()) // unless RestoreOptions.Replace is set
	// Output:
	// [A-1 A-2]
	// isolated: true
}

// Without a cluster, the one node leads the directory and every group of events.
func ExampleAdmin() {
	e, _, done := openExample(engine.Config{})
	defer done()

	for _, replica := range e.Admin().Status() {
		fmt.Println("group", replica.Group, replica.State)
	}
	// Output:
	// group 0 Leader
	// group 1 Leader
}

// An operator pauses a waiting room. Buyers can still join, but nobody is admitted.
func ExampleRooms() {
	e, _, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	event := orExit(e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "scala", EventDate: "2099-06-01", ChartID: "scala",
		WaitingRoom: &engine.WaitingRoom{MaxActive: 100, NewPerMinute: 600},
	}))

	rooms := e.Rooms()
	orExit(rooms.SetRoom(ctx, event.EventID, engine.RoomChange{State: new("paused"), Reason: "back at noon"}))
	orExit(e.Join(ctx, engine.JoinRequest{EventID: event.EventID, HolderID: "ada"}))

	room := orExit(rooms.Room(ctx, event.EventID))
	fmt.Printf("%s (%s), %d waiting\n", room.State, room.Reason, room.Waiting)
	// Output: paused (back at noon), 1 waiting
}
