//go:build linux

package load

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"

	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/transport/client"
)

const dropStock = "shop"

func (d Drop) Usher(name string) *Load { return d.load(name, d.openUsher, "usher") }

func (d Drop) openUsher(ctx context.Context, lab *process.Lab, stock units) (s stockShop, err error) {
	s.servers, err = lab.Nodes(ctx, "usher", backendServers, noAddressLimits)
	if err != nil {
		return s, err
	}
	s.leader, err = findLeader(ctx, s.servers)
	if err != nil {
		return s, err
	}

	// The stock comes first, because the cluster trusts every caller only until its first API key exists.
	if err := deliver(ctx, s.shop, stock); err != nil {
		return s, err
	}
	key, err := createKey(ctx, lab, s.leader, "shop")
	if err != nil {
		return s, err
	}
	s.copies = backendServers
	s.levels = func(ctx context.Context, node int) (levels, error) {
		return readLevels(ctx, s.servers[node].Addr, key.Secret)
	}
	if err := s.audit(ctx, stock, nil, nil); err != nil { // waits until the stock and the key have reached each node
		return s, err
	}

	if d.Batch > 1 {
		conns, err := dialBatches(ctx, s.leader.Addr, key.Secret, d.Callers)
		s.serve = basketsInBatches(conns)
		return s, err
	}
	usher, err := newClient(s.servers, s.leader, key.Secret)
	s.serve = basketsThroughClient(usher)
	return s, err
}

func deliver(ctx context.Context, s shop, stock units) error {
	usher, err := newClient(s.servers, s.leader, "")
	if err != nil {
		return err
	}
	counts := client.Counts{}
	for item, n := range stock {
		counts[itemNames[item]] = int64(n)
	}
	_, err = usher.AdjustStock(ctx, dropStock, client.Adjustment{Counts: counts})
	return err
}

// readLevels reads one node's own replica.
func readLevels(ctx context.Context, addr, secret string) (l levels, _ error) {
	text, err := process.Call(ctx, http.MethodGet, "http://"+addr+"/v1/stocks/"+dropStock, secret, "")
	if err != nil {
		return l, err
	}
	var stock client.StockLevels
	err = json.Unmarshal(text, &stock)
	for item, name := range itemNames {
		level := stock.Items[name]
		l.free[item] = int(level.Free)
		if level.Sold != nil { // only staff see it
			l.sold[item] = int(*level.Sold)
		}
	}
	return l, err
}

func basketsThroughClient(usher *client.Client) serveFunc {
	return func(ctx context.Context, _ int, one []claim) ([]response, error) {
		c := &one[0]
		counts := make(client.Counts, len(c.basket))
		for _, l := range c.basket {
			counts[itemNames[l.item]] = int64(l.quantity)
		}
		hold, err := usher.Reserve(ctx, client.HoldRequest{StockID: dropStock, HolderID: c.holder, Counts: counts}, client.IdempotencyKey(c.key))
		if err != nil {
			return nil, err
		}
		booking, err := usher.Confirm(ctx, hold.HoldID, client.ConfirmRequest{Reference: c.key})
		if err != nil {
			return nil, err
		}
		return []response{{booking: booking.BookingID}}, nil
	}
}

func basketsInBatches(conns []*usherConn) serveFunc {
	return func(_ context.Context, caller int, claims []claim) ([]response, error) {
		readID := func(field string, ids []string) responseReader {
			return func(i, status int, body []byte) error {
				if status >= http.StatusMultipleChoices {
					return fmt.Errorf("a call of %s got %d: %.300s", claims[i].holder, status, body)
				}
				ids[i] = string(between(body, field, `"`))
				return nil
			}
		}

		holds := make([]string, len(claims))
		writeHold := func(to []byte, i int) []byte { return appendHold(to, &claims[i]) }
		if err := conns[caller].post("/v1/reservations", len(claims), writeHold, readID(`"hold_id":"`, holds)); err != nil {
			return nil, err
		}

		ids := make([]string, len(claims))
		path := func(i int) string { return "/v1/reservations/" + holds[i] + "/confirm" }
		writeConfirmation := func(to []byte, i int) []byte { return fmt.Appendf(to, `{"reference":"%s"}`, claims[i].key) }
		err := conns[caller].postBatch(path, len(claims), writeConfirmation, readID(`"booking_id":"`, ids))
		return bookings(ids), err
	}
}

// appendHold appends the body of a hold, and its key as a field of the batch's call.
func appendHold(to []byte, c *claim) []byte {
	to = append(to, `{"stock_id":"`+dropStock+`","counts":{`...)
	for i, l := range c.basket {
		if i > 0 {
			to = append(to, ',')
		}
		to = append(to, `"`+itemNames[l.item]+`":`...)
		to = strconv.AppendInt(to, int64(l.quantity), 10)
	}
	return fmt.Appendf(to, `},"holder_id":"%s"},"idempotency_key":"%s"`, c.holder, c.key)
}

func bookings(ids []string) []response {
	responses := make([]response, len(ids))
	for i, id := range ids {
		responses[i].booking = id
	}
	return responses
}
