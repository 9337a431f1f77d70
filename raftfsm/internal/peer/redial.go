package peer

import (
	"context"
	"net"
	"time"
)

const redialEvery = 500 * time.Millisecond

// redialing returns a dial that makes short additional attempts while its first attempt has no response. The kernel retransmits
// a lost SYN at growing intervals, so one attempt would find a machine only seconds after its return. The first attempt goes on
// meanwhile, because a slow network or resolver may need all of its time.
func redialing(dial DialFunc) DialFunc {
	return func(ctx context.Context, addr string) (net.Conn, error) {
		ctx, cancel := context.WithCancel(ctx)

		redialed := make(chan net.Conn)
		go func() {
			c := redial(ctx, dial, addr)
			cancel()
			redialed <- c
		}()

		first, err := dial(ctx, addr)
		cancel()
		additional := <-redialed
		if additional == nil {
			return first, err
		}
		if err == nil {
			first.Close()
		}
		return additional, nil
	}
}

func redial(ctx context.Context, dial DialFunc, addr string) net.Conn {
	tick := time.NewTicker(redialEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		attempt, cancel := context.WithTimeout(ctx, redialEvery)
		c, err := dial(attempt, addr)
		cancel()
		if err == nil {
			return c
		}
	}
}
