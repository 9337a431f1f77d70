package commands

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// EraseCmd's own flags ignore the environment, because a leftover variable would erase the wrong data.
type EraseCmd struct {
	Holder string `env:"-" xor:"subject" required:"" placeholder:"ID" help:"Erase everything of this holder."`
	Email  string `env:"-" xor:"subject" required:"" placeholder:"ADDRESS" help:"Erase the bookings with this e-mail address, and everything of a holder whose id it is."`
	Event  string `env:"-" xor:"subject" required:"" placeholder:"ID" help:"Erase everybody's personal data in this event."`
	Status string `env:"-" xor:"subject" required:"" placeholder:"ERASURE" help:"Erase nothing, and show the progress of this erasure."`
	Wait   bool   `env:"-" help:"Wait until the data is gone from the data directories of all nodes. That takes half of the server's --erase-within."`
	client.WriteFlags
}

const erasureProgressEvery = time.Second

func erasurePath(id string) string { return "/v1/erasures/" + url.PathEscape(id) }

func (c *EraseCmd) Run(ctx context.Context, t *cli.Term) error {
	// --status only reads, which needs no idempotency key or reason.
	body := onlyGiven(object{"holder_id": c.Holder, "email": c.Email, "event_id": c.Event})
	var target client.Target = c
	request := client.Post("/v1/erasures", body)
	if c.Status != "" {
		target = c.ServerFlag
		request = client.Get(erasurePath(c.Status))
	}
	var erasure engine.Erasure
	raw, err := client.Send(ctx, target, request, &erasure)
	if err != nil {
		return err
	}

	if c.Wait && erasure.Status != engine.ErasureDone {
		t.Notef("waiting for erasure %s, which continues if you stop this command", erasure.ErasureID)
		raw, err = c.pollUntilDone(ctx, &erasure)
		if err != nil {
			return err
		}
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	printErasure(t, &erasure)
	return nil
}

// pollUntilDone overwrites erasure, and returns the JSON of the last response.
func (c *EraseCmd) pollUntilDone(ctx context.Context, erasure *engine.Erasure) (json.RawMessage, error) {
	for cli.Sleep(ctx, erasureProgressEvery) {
		request := client.Get(erasurePath(erasure.ErasureID))
		*erasure = engine.Erasure{} // a response leaves out the fields that have become empty
		raw, err := client.Send(ctx, c.ServerFlag, request, erasure)
		if err != nil {
			return nil, err
		}
		if erasure.Status == engine.ErasureDone {
			return raw, nil
		}
	}
	return nil, ctx.Err()
}

var erasureStates = map[engine.ErasureStatus]string{
	engine.ErasureErasing: "responses may still have the data",
	engine.ErasurePurging: "gone from responses, not yet from the data directories",
	engine.ErasureDone:    "gone from the data directories of all nodes",
}

func printErasure(t *cli.Term, e *engine.Erasure) {
	erased := e.Erased
	t.Field("erasure", e.ErasureID)
	t.Field("status", fmt.Sprintf("%s: %s", e.Status, erasureStates[e.Status]))
	if len(e.Venues) > 0 {
		t.Field("venues", strings.Join(e.Venues, ", "))
	}
	t.Field("erased", fmt.Sprintf("%s, %s, %s, %s on waiting lists, %d in the audit log",
		cli.Counted(erased.Bookings, "booking"), cli.Counted(erased.Holds, "hold"), cli.Counted(erased.Invitations, "invitation"),
		cli.Counted(erased.WaitlistEntries, "place"), erased.AuditEntries))
	t.Field("deadline", cli.Time(e.Deadline))
	if len(e.PendingNodes) > 0 {
		t.Field("pending", strings.Join(e.PendingNodes, ", "))
	}
}
