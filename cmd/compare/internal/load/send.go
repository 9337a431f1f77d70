//go:build linux

package load

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// send makes the claims in order, in batches over concurrent connections, and begins none after the deadline. It returns the
// response and the latency of each claim that was made, and one of the errors.
func send[Claim, Response any](
	ctx context.Context, connections, batch int, claim func(ctx context.Context, connection int, claims []Claim) ([]Response, error),
	claims []Claim, deadline time.Time,
) ([]Response, []time.Duration, error) {
	responses := make([]Response, len(claims))
	took := make([]time.Duration, len(claims))
	errs := make([]error, connections)
	var next atomic.Int64
	var wg sync.WaitGroup
	for conn := range connections {
		wg.Go(func() {
			for errs[conn] == nil {
				start := time.Now()
				if !start.Before(deadline) {
					return
				}
				end := int(next.Add(int64(batch)))
				from := end - batch
				if from >= len(claims) {
					return
				}
				var got []Response
				got, errs[conn] = claim(ctx, conn, claims[from:min(end, len(claims))])
				latency := time.Since(start)
				for i := range got {
					responses[from+i] = got[i]
					took[from+i] = latency
				}
			}
		})
	}
	wg.Wait()

	// Every batch that was taken has been sent, so the claims that were made are a prefix of claims.
	made := min(int(next.Load()), len(claims))
	return responses[:made], took[:made], cmp.Or(errs...)
}
