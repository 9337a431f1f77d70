//go:build linux

package load

import (
	"context"
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/rueidis"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

var (
	//go:embed drop_hold.lua
	holdLua string
	//go:embed drop_confirm.lua
	confirmLua string
)

const stockKey = "stock"

// Valkey measures a primary with two replicas, which are as durable as in [Backend.Valkey].
func (d Drop) Valkey(name string) *Load { return d.load(name, d.openValkey, "valkey-server") }

type valkeyStock struct {
	redisGroup
	client                    rueidis.Client
	holdScript, confirmScript string // the SHA-1s by which the server knows the scripts
}

func (d Drop) openValkey(ctx context.Context, lab *process.Lab, stock units) (s stockShop, err error) {
	v := &valkeyStock{}
	err = v.start(ctx, lab, "valkey-server", backendServers, Real{Connections: 1})
	context.AfterFunc(ctx, v.disconnect)
	if err != nil {
		return s, err
	}
	v.client, err = v.backendClient(d.Callers)
	if err != nil {
		return s, err
	}
	context.AfterFunc(ctx, v.client.Close)

	v.holdScript, err = loadScript(ctx, v.client, holdLua)
	if err != nil {
		return s, err
	}
	v.confirmScript, err = loadScript(ctx, v.client, confirmLua)
	if err != nil {
		return s, err
	}
	delivery := v.client.B().Hset().Key(stockKey).FieldValue()
	for item, n := range stock {
		delivery = delivery.FieldValue(itemNames[item], strconv.Itoa(n))
	}
	_, err = v.run(ctx, []rueidis.Completed{delivery.Build()})
	return stockShop{shop{servers: v.servers, serve: v.serve}, backendServers, v.levels}, err
}

func (v *valkeyStock) serve(ctx context.Context, _ int, claims []claim) ([]response, error) {
	commands := make([]rueidis.Completed, len(claims), len(claims)+1) // with room for WAIT
	expires := millis(time.Now().Add(buyer.HoldTTL))
	for i := range claims {
		c := &claims[i]
		hold := v.client.B().Evalsha().Sha1(v.holdScript).Numkeys(3).Key("h:"+c.key, stockKey, "holds").Arg(expires, c.holder)
		for _, l := range c.basket {
			hold = hold.Arg(itemNames[l.item], strconv.Itoa(-l.quantity))
		}
		commands[i] = hold.Build()
	}
	if _, err := v.run(ctx, commands); err != nil {
		return nil, fmt.Errorf("a hold: %w", err)
	}

	now := millis(time.Now())
	for i := range claims {
		key := claims[i].key
		commands[i] = v.client.B().Evalsha().Sha1(v.confirmScript).Numkeys(2).Key("h:"+key, feedKey).Arg(now, key).Build()
	}
	results, err := v.run(ctx, commands)
	if err != nil {
		return nil, fmt.Errorf("a confirmation: %w", err)
	}
	responses := make([]response, len(claims))
	for i, result := range results {
		responses[i].booking, _ = result.ToString() // the audit rejects a sale without a booking
	}
	return responses, nil
}

// run returns once a replica has the writes. It fails if a command does.
func (v *valkeyStock) run(ctx context.Context, commands []rueidis.Completed) ([]rueidis.RedisResult, error) {
	results, err := doReplicated(ctx, v.client, commands)
	for _, result := range results {
		if err := result.Error(); err != nil {
			return nil, err
		}
	}
	return results, err
}

// levels takes the sold units from the feed.
func (v *valkeyStock) levels(ctx context.Context, server int) (l levels, _ error) {
	c := v.copies[server].clients[0]
	free, err := c.Do(ctx, c.B().Hgetall().Key(stockKey).Build()).AsIntMap()
	if err != nil {
		return l, err
	}
	for item, name := range itemNames {
		l.free[item] = int(free[name])
	}
	feed, err := c.Do(ctx, c.B().Xrange().Key(feedKey).Start("-").End("+").Build()).AsXRange()
	for _, sale := range feed {
		lines := strings.Fields(sale.FieldValues["booked"])[2:] // after the expiry and the holder
		for pair := range slices.Chunk(lines, 2) {
			delta, _ := strconv.Atoi(pair[1]) // HINCRBY has accepted it
			l.sold[slices.Index(itemNames[:], pair[0])] -= delta
		}
	}
	return l, err
}
