package commands

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/onsale"
)

const standaloneWords = "a waiting room without seats"

func isStandalone(e *engine.Event) bool { return e.WaitingRoom != nil && e.WaitingRoom.Standalone }

func printStandaloneEvent(t *cli.Term, e *engine.Event) {
	room := e.WaitingRoom
	t.Field("kind", standaloneWords)
	if e.Unpublished {
		t.Field("published", "no")
	}
	if e.OnsaleAt != nil {
		t.Field("from", cli.Time(e.Local(*e.OnsaleAt)))
	}
	if e.OffsaleAt != nil {
		t.Field("until", cli.Time(e.Local(*e.OffsaleAt)))
	}
	t.Field("pace", room.Pace)
	t.Field("sessions", fmt.Sprintf("up to %d s", room.SessionSeconds))
	for _, url := range room.ReturnURLs {
		t.Field("returns to", url)
	}
	t.Field("settings", fmt.Sprint("version ", e.SettingsVersion))
}

// isStandalone returns false if the event cannot be read, and leaves the error to the next request.
func (c *eventOnsaleCmd) isStandalone(ctx context.Context) bool {
	var event engine.Event
	return c.ReadEvent(ctx, c.Event, &event) == nil && isStandalone(&event)
}

func (c *eventOnsaleCmd) printLineHistory(t *cli.Term, s *onsale.Summary) {
	table := cli.Table{Empty: "Nobody has joined yet.", Header: "UNTIL\tWAITING\tINSIDE"}
	for _, p := range s.History {
		if p.Line != nil {
			table.Add(t.Time(c.Event, p.At), p.Line.Waiting, p.Line.Inside)
		}
	}
	table.Print(t)
}
