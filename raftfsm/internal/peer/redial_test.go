package peer

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestRedialing(t *testing.T) {
	const timeout = 10 * time.Second
	for name, c := range map[string]struct{ silentFor, latency, want time.Duration }{
		"a machine that responds":   {0, time.Millisecond, time.Millisecond},
		"a machine that returns":    {3200 * time.Millisecond, 0, 3500 * time.Millisecond},
		"a slow network":            {0, 2200 * time.Millisecond, 2200 * time.Millisecond},
		"a machine that stays away": {time.Hour, 0, timeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			dial := redialing(func(ctx context.Context, _ string) (net.Conn, error) {
				var response <-chan time.Time
				if time.Since(began) >= c.silentFor {
					response = time.After(c.latency)
				}
				select {
				case <-response:
					conn, _ := net.Pipe()
					return conn, nil
				case <-ctx.Done():
					return nil, ctx.Err()
				}
			})
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			_, err := dial(ctx, "n2")
			if took := time.Since(began); took != c.want || (err != nil) != (c.want == timeout) {
				t.Errorf("%s: the dial ends after %v with %v, want %v", name, took, err, c.want)
			}
		})
	}
}
