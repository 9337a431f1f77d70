//go:build linux

package load

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/redis/rueidis"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// Redis measures redis-server or valkey-server. If there are replicas, WAIT 1 follows each claim in the same round trip, so that
// it is on two disks, as in Usher.
func (t RoundTrips) Redis(name, program string) *Load {
	measure := func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		var group redisGroup
		defer group.disconnect()
		claims := t.claims(d)
		if err := group.open(ctx, lab, program, t.Servers, t.real(), claims); err != nil {
			return Figures{}, err
		}
		return t.sell(ctx, group.seller(claims), claims, d)
	}
	return &Load{Name: name, Programs: []string{program}, measure: measure}
}

// redisGroup is a primary, followed by its replicas.
type redisGroup struct {
	servers process.Tier
	copies  []*redisInventory // a client for each server, in the same order
}

// open starts n servers, and waits until all have the admissions, so that no replication is left for the measurement.
func (g *redisGroup) open(ctx context.Context, lab *process.Lab, program string, n int, r Real, claims []claim) error {
	if err := g.start(ctx, lab, program, n, r); err != nil {
		return err
	}
	if err := g.copies[0].admit(ctx, claims, time.Now().Add(buyer.AdmissionTime)); err != nil {
		return err
	}
	return process.Await(ctx, "the replicas", g.caughtUp)
}

func (g *redisGroup) start(ctx context.Context, lab *process.Lab, program string, n int, r Real) error {
	for range n {
		if err := g.add(ctx, lab, program, r); err != nil {
			return err
		}
	}
	for _, replica := range g.copies[1:] {
		if err := process.Await(ctx, "a replica", replica.following); err != nil {
			return err
		}
	}
	return nil
}

// add starts the primary or a further replica. r configures a client for the setup and the audit, not for the measured claims.
func (g *redisGroup) add(ctx context.Context, lab *process.Lab, program string, r Real) error {
	flags := []string{"--repl-diskless-sync-delay", "0"}
	if len(g.servers) > 0 {
		host, port, _ := strings.Cut(g.servers[0].Addr, ":")
		flags = append(flags, "--replicaof", host, port)
	}
	server, inv, err := startRedisInventory(ctx, lab, program, r, flags...)
	if err != nil {
		return err
	}
	g.servers, g.copies = append(g.servers, server), append(g.copies, inv)
	return nil
}

func (g *redisGroup) disconnect() {
	for _, inv := range g.copies {
		inv.disconnect()
	}
}

func (g *redisGroup) free(ctx context.Context, server int) ([]int, error) {
	return g.copies[server].free(ctx, 0)
}

func (g *redisGroup) seller(claims []claim) seller {
	primary := g.copies[0]
	replicated := len(g.copies) > 1
	s := seller{servers: g.servers, addrs: g.servers[:1].Addrs(), read: readScriptReply, free: g.free}
	if replicated {
		s.read = readReplicatedReply
	}
	now, expires := millis(time.Now()), millis(time.Now().Add(buyer.HoldTTL))
	for i := range claims {
		command := primary.command(primary.clients[0], &claims[i], now, expires)
		request := appendCommand(nil, command.Commands()...)
		if replicated {
			request = appendCommand(request, "WAIT", "1", "0") // for one replica, without a timeout
		}
		s.requests = append(s.requests, request)
	}
	return s
}

// following returns nil once a replica has its initial copy, and writes to its own append-only file.
func (r *redisInventory) following(ctx context.Context) error {
	c := r.clients[0]
	info, err := c.Do(ctx, c.B().Info().Build()).ToString()
	if err != nil {
		return err
	}
	for _, want := range []string{"master_link_status:up", "aof_enabled:1", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"} {
		if !strings.Contains(info, want) {
			return fmt.Errorf("INFO has no %s", want)
		}
	}
	return nil
}

func (g *redisGroup) caughtUp(ctx context.Context) error {
	keys := map[int64]bool{}
	for _, inv := range g.copies {
		n, err := countKeys(ctx, inv.clients[0])
		if err != nil {
			return err
		}
		keys[n] = true
	}
	if len(keys) > 1 {
		return fmt.Errorf("the numbers of keys differ: %v", keys)
	}
	return nil
}

func countKeys(ctx context.Context, c rueidis.Client) (int64, error) {
	return c.Do(ctx, c.B().Dbsize().Build()).AsInt64()
}

func appendCommand(to []byte, words ...string) []byte {
	to = fmt.Appendf(to, "*%d\r\n", len(words))
	for _, word := range words {
		to = fmt.Appendf(to, "$%d\r\n%s\r\n", len(word), word)
	}
	return to
}

func readScriptReply(in *bufio.Reader) (response, error) {
	size, err := readNumber(in, "$")
	if err != nil {
		return response{}, err
	}
	text, err := take(in, size+len("\r\n"))
	return parseResponse(string(text)), err
}

// readReplicatedReply reads the script's reply and the reply to WAIT.
func readReplicatedReply(in *bufio.Reader) (response, error) {
	got, err := readScriptReply(in)
	if err != nil {
		return response{}, err
	}
	replicas, err := readNumber(in, ":")
	if replicas == 0 {
		got.refused = "no replica has the claim"
	}
	return got, err
}

func readNumber(in *bufio.Reader, mark string) (int, error) {
	line, err := in.ReadSlice('\n')
	if err != nil {
		return 0, err
	}
	n, err := strconv.Atoi(string(bytes.TrimSpace(bytes.TrimPrefix(line, []byte(mark)))))
	if err != nil {
		return 0, fmt.Errorf("a claim got %q", line)
	}
	return n, nil
}
