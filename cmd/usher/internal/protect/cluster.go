package protect

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
	"github.com/usherhq/usher/engine"
)

const checkTimeout = 3 * time.Second

func (c *Cmd) useCluster(ctx context.Context, config *gate.Config) error {
	api, err := c.API()
	if err != nil {
		return err
	}
	if api.HasSeveral() {
		return errors.New("--server takes one address here, because visitors wait there too: name a load balancer or a gateway")
	}
	config.Server = api.Name()
	config.EventID = c.Event
	config.QueueURL = c.QueueURL
	if c.KeyFile != "" {
		config.Key, err = client.ReadKey(c.KeyFile)
		if err != nil {
			return err
		}
	}

	// A wrong event or key stops the start. An outage does not, because the site would then be down with the cluster.
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	var event engine.Event
	err = c.ReadEvent(ctx, c.Event, &event)
	if err == nil {
		if err := checkEvent(&event); err != nil {
			return err
		}
		// Test the key with an empty health report, which needs the same permission as the gate's other calls.
		_, err = client.Send(ctx, c.ServerFlag, client.Post(client.EventPath(c.Event)+"/room/health", map[string]int{"requests": 0, "slow": 0}), nil)
	}
	if isRejection(err) {
		return err
	}
	if err != nil {
		config.Logger.Warn("usher: the cluster is unavailable; starting without it", "error", err)
	}
	return nil
}

func isRejection(err error) bool {
	problem, ok := errors.AsType[*client.Problem](err)
	return ok && problem.Status < 500 && problem.Status != http.StatusTooManyRequests
}

func checkEvent(e *engine.Event) error {
	switch {
	case e.WaitingRoom == nil || !e.WaitingRoom.Standalone:
		return fmt.Errorf("--event %s has no standalone waiting room: create one with usher event create --room-standalone", e.EventID)
	case e.Status == engine.EventCancelled:
		return fmt.Errorf("--event %s is cancelled, and admits nobody: create another with usher event create --room-standalone", e.EventID)
	case !e.GuestCheckout:
		return fmt.Errorf("--event %s takes no guests, and visitors are guests: run usher event change %[1]s --guest-checkout", e.EventID)
	case len(e.WaitingRoom.ReturnURLs) == 0:
		return fmt.Errorf("--event %s cannot send visitors back: run usher event change %[1]s --room-return-url https://YOUR-SITE%s", e.EventID, gate.Prefix)
	}
	return nil
}
