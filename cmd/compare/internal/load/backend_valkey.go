//go:build linux

package load

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"time"

	"github.com/redis/rueidis"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

//go:embed book.lua
var bookLua string

// feedKey names the stream that has an item for each booking.
const feedKey = "feed"

// Valkey measures a primary with two replicas. A caller sends its commands and WAIT 1 in one round trip, so that they are on two
// disks, as in Usher. With combined, concurrent callers share a round trip and its WAIT, which rueidis does not do by itself.
func (b Backend) Valkey(name string, combined bool) *Load {
	const program = "valkey-server"
	measure := func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		var group redisGroup
		defer group.disconnect()
		claims := b.claims()
		if err := group.open(ctx, lab, program, backendServers, b.real(), claims); err != nil {
			return Figures{}, err
		}
		v, err := newValkeyBackend(ctx, b, &group)
		if err != nil {
			return Figures{}, err
		}
		defer v.client.Close()
		if combined {
			c := newCombiner(v.replicated)
			defer c.stop()
			v.run = c.run
		}
		return b.sell(ctx, lab, shop{servers: group.servers, serve: v.serve, free: group.free, booked: group.booked}, claims, d)
	}
	return &Load{Name: name, Programs: []string{program}, measure: measure}
}

type valkeyBackend struct {
	Backend
	primary    *redisInventory
	client     rueidis.Client
	bookScript string // the SHA-1 by which the server knows book.lua
	run        runFunc
}

// runFunc runs commands, and returns their results once a replica has their writes.
type runFunc func(ctx context.Context, commands []rueidis.Completed) ([]rueidis.RedisResult, error)

func newValkeyBackend(ctx context.Context, b Backend, group *redisGroup) (_ *valkeyBackend, err error) {
	v := &valkeyBackend{Backend: b, primary: group.copies[0]}
	v.run = v.replicated
	v.bookScript, err = loadScript(ctx, v.primary.clients[0], bookLua)
	if err != nil {
		return nil, err
	}
	v.client, err = group.backendClient(b.Callers)
	return v, err
}

func (g *redisGroup) backendClient(callers int) (rueidis.Client, error) {
	// The pool is as large as the library's default, but the default buffers would take a gigabyte for it.
	const mostConnections, buffer = 1024, 32 << 10
	return rueidis.NewClient(rueidis.ClientOption{
		InitAddress: g.servers[:1].Addrs(), ForceSingleClient: true, DisableCache: true, DisableRetry: true,
		BlockingPoolSize: min(callers, mostConnections), ReadBufferEachConn: buffer, WriteBufferEachConn: buffer,
	})
}

func (v *valkeyBackend) serve(ctx context.Context, _ int, claims []claim) ([]response, error) {
	responses, err := v.claim(ctx, claims)
	if err == nil && v.Book {
		err = v.book(ctx, claims, responses)
	}
	return responses, err
}

func (v *valkeyBackend) claim(ctx context.Context, claims []claim) ([]response, error) {
	now, expires := millis(time.Now()), millis(time.Now().Add(buyer.HoldTTL))
	commands := make([]rueidis.Completed, len(claims), len(claims)+1) // with room for WAIT
	for i := range claims {
		commands[i] = v.primary.command(v.client, &claims[i], now, expires)
	}
	results, err := v.run(ctx, commands)
	if err != nil {
		return nil, err
	}
	return parseResponses(results)
}

func (v *valkeyBackend) book(ctx context.Context, claims []claim, responses []response) error {
	now := millis(time.Now())
	commands := make([]rueidis.Completed, len(claims), len(claims)+1) // with room for WAIT
	for i := range claims {
		c := &claims[i]
		payment := paymentOf(c)
		commands[i] = v.client.B().Evalsha().Sha1(v.bookScript).Numkeys(5).
			Key("k:"+payment, "k:"+c.key, "o:"+c.key, "of:"+c.holder, feedKey).Arg(now, payment).Build()
	}
	results, err := v.run(ctx, commands)
	if err != nil {
		return err
	}
	for i, result := range results {
		responses[i].booking, err = result.ToString()
		if err != nil {
			return fmt.Errorf("the booking of %s: %w", claims[i].holder, err)
		}
	}
	return nil
}

func (v *valkeyBackend) replicated(ctx context.Context, commands []rueidis.Completed) ([]rueidis.RedisResult, error) {
	return doReplicated(ctx, v.client, commands)
}

func doReplicated(ctx context.Context, client rueidis.Client, commands []rueidis.Completed) ([]rueidis.RedisResult, error) {
	wait := client.B().Wait().Numreplicas(1).Timeout(0).Build()
	results := client.DoMulti(ctx, append(commands, wait)...)
	replicas, err := results[len(commands)].AsInt64()
	if err == nil && replicas == 0 {
		err = errors.New("no replica has the write")
	}
	return results[:len(commands)], err
}

// booked counts seats. Each booking is for a pair.
func (g *redisGroup) booked(ctx context.Context, server int) (int, error) {
	c := g.copies[server].clients[0]
	bookings, err := c.Do(ctx, c.B().Xlen().Key(feedKey).Build()).AsInt64()
	return 2 * int(bookings), err
}
