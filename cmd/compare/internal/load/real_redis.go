//go:build linux

package load

import (
	"context"
	_ "embed"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/redis/rueidis"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// realLua decides each claim. A named seat is taken if its key exists. With Real.Best, a sorted set holds the event's free seats,
// the best first.

//go:embed real.lua
var realLua string

// Redis runs the script for each claim, with an fsync before the response. A batch is a pipeline.
func (r Real) Redis(name string) *Load { return r.load(name, realRedis, "redis-server") }

type redisInventory struct {
	Real
	clients []rueidis.Client // one connection each
	script  string           // the SHA-1 by which the server knows real.lua
}

func realRedis(ctx context.Context, lab *process.Lab, r Real, use func(inventory) (Figures, error)) (Figures, error) {
	_, inv, err := startRedisInventory(ctx, lab, "redis-server", r)
	if err != nil {
		return Figures{}, err
	}
	defer inv.disconnect()
	return use(inv)
}

func startRedisInventory(ctx context.Context, lab *process.Lab, program string, r Real, flags ...string) (*process.Process, *redisInventory, error) {
	// Turn off rewrites of the append-only file, which an operator would put off until after the on-sale.
	server, _, err := startRedis(ctx, lab, program, append(flags, "--auto-aof-rewrite-percentage", "0", "--latency-tracking", "no")...)
	if err != nil {
		return nil, nil, err
	}
	inv := &redisInventory{Real: r}
	if err := inv.connect(ctx, server.Addr); err != nil {
		inv.disconnect()
		return nil, nil, err
	}
	return server, inv, nil
}

// connect opens the connections without the library's multiplexing, caching and retries, so that each client sends exactly the
// batches that it is given.
func (r *redisInventory) connect(ctx context.Context, addr string) (err error) {
	for range r.Connections {
		c, err := rueidis.NewClient(rueidis.ClientOption{
			InitAddress: []string{addr}, ForceSingleClient: true, PipelineMultiplex: -1,
			DisableCache: true, DisableRetry: true, DisableAutoPipelining: true, BlockingPoolSize: 1,
		})
		if err != nil {
			return err
		}
		r.clients = append(r.clients, c)
	}
	r.script, err = loadScript(ctx, r.clients[0], realLua)
	return err
}

// loadScript returns the SHA-1 by which the server knows the script.
func loadScript(ctx context.Context, c rueidis.Client, script string) (string, error) {
	return c.Do(ctx, c.B().ScriptLoad().Script(script).Build()).ToString()
}

func (r *redisInventory) disconnect() {
	for _, c := range r.clients {
		c.Close()
	}
}

func freeKey(event int) string       { return "free:" + strconv.Itoa(event) }
func seatKey(event, seat int) string { return "s:" + strconv.Itoa(event) + ":" + strconv.Itoa(seat) }
func buyerKey(c *claim) string       { return "b:" + strconv.Itoa(c.event) + ":" + c.holder }

func millis(t time.Time) string { return strconv.FormatInt(t.UnixMilli(), 10) }

func (r *redisInventory) open(ctx context.Context, event int) error {
	if !r.Best {
		return nil // a seat without a key is free
	}
	c := r.clients[0]
	add := c.B().Zadd().Key(freeKey(event)).ScoreMember()
	for seat := range r.Seats {
		add = add.ScoreMember(float64(seat), strconv.Itoa(seat))
	}
	return c.Do(ctx, add.Build()).Error()
}

// admit stores each buyer's admission token in the field "a", and its expiry in "u".
func (r *redisInventory) admit(ctx context.Context, claims []claim, until time.Time) error {
	c := r.clients[0]
	commands := make([]rueidis.Completed, len(claims))
	for i := range claims {
		commands[i] = c.B().Hset().Key(buyerKey(&claims[i])).FieldValue().FieldValue("a", claims[i].admission).FieldValue("u", millis(until)).Build()
	}
	for _, result := range c.DoMulti(ctx, commands...) {
		if err := result.Error(); err != nil {
			return err
		}
	}
	return nil
}

func (r *redisInventory) claim(ctx context.Context, connection int, claims []claim) ([]response, error) {
	client := r.clients[connection]
	now, expires := millis(time.Now()), millis(time.Now().Add(buyer.HoldTTL))
	commands := make([]rueidis.Completed, len(claims))
	for i := range claims {
		commands[i] = r.command(client, &claims[i], now, expires)
	}
	return parseResponses(client.DoMulti(ctx, commands...))
}

func parseResponses(results []rueidis.RedisResult) ([]response, error) {
	responses := make([]response, len(results))
	for i, result := range results {
		text, err := result.ToString()
		if err != nil {
			return nil, fmt.Errorf("the Lua script: %w", err)
		}
		responses[i] = parseResponse(text)
	}
	return responses, nil
}

// command takes its times in Unix milliseconds.
func (r *redisInventory) command(client rueidis.Client, c *claim, now, expires string) rueidis.Completed {
	// The script expects the idempotency key, the buyer, the counter of holds, the list of holds, and then the set of free seats
	// or each named seat.
	keys := append(make([]string, 0, 4+c.quantity), "k:"+c.key, buyerKey(c), "hold", "holds")
	if c.seats == nil {
		keys = append(keys, freeKey(c.event))
	}
	seats := make([]string, len(c.seats))
	for k, seat := range c.seats {
		keys = append(keys, seatKey(c.event, seat))
		seats[k] = strconv.Itoa(seat)
	}

	return client.B().Evalsha().Sha1(r.script).Numkeys(int64(len(keys))).Key(keys...).
		Arg(c.request(), c.admission, now, expires, strconv.Itoa(c.quantity), strings.Join(seats, " ")).Build()
}

// parseResponse reads a hold, "id expires seat seat …". Any other text is the reason for a refusal.
func parseResponse(text string) response {
	var numbers []int
	for field := range strings.FieldsSeq(text) {
		n, err := strconv.Atoi(field)
		if err != nil {
			break
		}
		numbers = append(numbers, n)
	}
	if len(numbers) < 3 {
		return response{refused: text}
	}
	return response{hold: int64(numbers[0]), expires: int64(numbers[1]), seats: numbers[2:]}
}

func (r *redisInventory) free(ctx context.Context, event int) (free []int, err error) {
	c := r.clients[0]
	if r.Best {
		seats, err := c.Do(ctx, c.B().Zrange().Key(freeKey(event)).Min("0").Max("-1").Build()).AsIntSlice()
		for _, seat := range seats {
			free = append(free, int(seat))
		}
		return free, err
	}
	keys := make([]string, r.Seats)
	for seat := range keys {
		keys[seat] = seatKey(event, seat)
	}
	holders, err := c.Do(ctx, c.B().Mget().Key(keys...).Build()).ToArray()
	for seat := range holders {
		if holders[seat].IsNil() {
			free = append(free, seat)
		}
	}
	return free, err
}
