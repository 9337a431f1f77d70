//go:build linux

package load

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/usherhq/usher/cmd/internal/process"
)

//go:embed drop.sql
var dropSQL string

// Postgres measures one server, without the CPU time of its many processes. A hold and a confirmation are each one transaction.
// Batch must be 1, and Callers at most 90.
func (d Drop) Postgres(name string) *Load {
	return d.load(name, d.openPostgres, "initdb", "postgres", "pg_isready")
}

type postgresStock []*pgx.Conn

func (d Drop) openPostgres(ctx context.Context, lab *process.Lab, stock units) (stockShop, error) {
	conns, err := tunedPostgres(ctx, lab, d.Callers, noStandbys)
	context.AfterFunc(ctx, func() {
		for _, conn := range conns {
			conn.PgConn().Conn().Close() // unlike conn.Close, this is safe during a call
		}
	})
	if err != nil {
		return stockShop{}, err
	}
	if _, err := conns[0].Exec(ctx, dropSQL); err != nil {
		return stockShop{}, err
	}
	_, err = conns[0].Exec(ctx, `INSERT INTO items SELECT n - 1, free FROM unnest($1::int[]) WITH ORDINALITY AS stock(free, n)`, stock[:])
	p := postgresStock(conns)
	return stockShop{shop{serve: p.serve}, 1, p.levels}, err
}

func (p postgresStock) serve(ctx context.Context, caller int, one []claim) ([]response, error) {
	c := &one[0]
	var items, quantities []int32
	for _, l := range c.basket {
		items = append(items, int32(l.item))
		quantities = append(quantities, int32(l.quantity))
	}
	if _, err := p[caller].Exec(ctx, `SELECT hold($1, $2, $3, $4)`, c.key, c.holder, items, quantities); err != nil {
		return nil, fmt.Errorf("the hold of %s: %w", c.holder, err)
	}

	const confirm = `UPDATE holds SET reference = $2 WHERE key = $1 AND (reference IS NULL AND expires > now() OR reference = $2) RETURNING key`
	var got response
	if err := p[caller].QueryRow(ctx, confirm, c.key, c.key).Scan(&got.booking); err != nil {
		return nil, fmt.Errorf("the confirmation of %s: %w", c.holder, err)
	}
	return []response{got}, nil
}

func (p postgresStock) levels(ctx context.Context, _ int) (l levels, _ error) {
	rows, _ := p[0].Query(ctx, `SELECT item, free, coalesce(sold, 0) FROM items LEFT JOIN (
		SELECT item, sum(quantity) AS sold FROM holds, unnest(items, quantities) AS line(item, quantity) WHERE reference IS NOT NULL GROUP BY item
	) sales USING (item)`)
	var item, free, sold int
	_, err := pgx.ForEachRow(rows, []any{&item, &free, &sold}, func() error { // also returns the error of Query
		l.free[item] = free
		l.sold[item] = sold
		return nil
	})
	return l, err
}
