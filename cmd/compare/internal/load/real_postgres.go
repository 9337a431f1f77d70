//go:build linux

package load

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// realSQL keeps named seats in the table seats. For best available, the table runs has a record for each row: stop is the number
// after its last seat, and free is how many seats at its end are free.

//go:embed real.sql
var realSQL string

// Postgres sends each batch of claims as one pipelined transaction. Use at most 90 connections.
func (r Real) Postgres(name string) *Load {
	return r.load(name, realPostgres, "initdb", "postgres", "pg_isready")
}

type postgresInventory struct {
	Real
	conns []*pgx.Conn
}

func realPostgres(ctx context.Context, lab *process.Lab, r Real, use func(inventory) (Figures, error)) (Figures, error) {
	conns, err := tunedPostgres(ctx, lab, r.Connections, noStandbys)
	defer closeAll(ctx, conns)
	if err != nil {
		return Figures{}, err
	}
	inv := &postgresInventory{Real: r, conns: conns}
	if _, err := inv.conns[0].Exec(ctx, realSQL); err != nil {
		return Figures{}, err
	}

	// An empty claim, which is refused, makes each connection compile the function before the clock starts.
	for c := range inv.conns {
		if _, err := inv.claim(ctx, c, []claim{{}}); err != nil {
			return Figures{}, err
		}
	}
	return use(inv)
}

// tunedPostgres starts a server whose commits wait until one standby, if there are any, has them on disk. The caller closes the
// connections, also after an error.
func tunedPostgres(ctx context.Context, lab *process.Lab, connections, standbys int) (conns []*pgx.Conn, _ error) {
	// All data stays in memory, no checkpoint falls into a run, and each statement is planned once, for its index.
	settings := []string{
		"shared_buffers=512MB", "max_wal_size=8GB", "checkpoint_timeout=30min", "jit=off",
		"plan_cache_mode=force_generic_plan", "random_page_cost=1.1", "enable_seqscan=off", "enable_bitmapscan=off",
	}
	if standbys > 0 {
		settings = append(settings, "synchronous_standby_names=ANY 1 (*)")
	}
	port, err := startPostgres(ctx, lab, settings...)
	if err != nil {
		return nil, err
	}
	for range standbys {
		if err := startStandby(ctx, lab, port, settings); err != nil {
			return nil, err
		}
	}
	for range connections {
		conn, err := pgx.Connect(ctx, fmt.Sprintf("host=127.0.0.1 port=%d user=postgres dbname=postgres sslmode=disable", port))
		if err != nil {
			return conns, err
		}
		conns = append(conns, conn)
	}
	return conns, process.Await(ctx, "the standbys", func(ctx context.Context) error { return checkStandbys(ctx, conns[0], standbys) })
}

const noStandbys = 0

func checkStandbys(ctx context.Context, primary *pgx.Conn, want int) error {
	const query = `SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'`
	var got int
	if err := primary.QueryRow(ctx, query).Scan(&got); err != nil {
		return err
	}
	if got != want {
		return fmt.Errorf("%d of %d standbys stream the log", got, want)
	}
	return nil
}

func closeAll(ctx context.Context, conns []*pgx.Conn) {
	for _, conn := range conns {
		conn.Close(ctx)
	}
}

func (p *postgresInventory) open(ctx context.Context, event int) (err error) {
	if p.Best {
		_, err = p.conns[0].Exec(ctx, `INSERT INTO runs SELECT $1, least(s + $3, $2), least($3, $2 - s) FROM generate_series(0, $2::int - 1, $3::int) s`, event, p.Seats, buyer.RowSeats)
	} else {
		_, err = p.conns[0].Exec(ctx, `INSERT INTO seats SELECT $1, generate_series(0, $2::int - 1)`, event, p.Seats)
	}
	return err
}

func (p *postgresInventory) admit(ctx context.Context, claims []claim, until time.Time) error {
	rows := pgx.CopyFromSlice(len(claims), func(i int) ([]any, error) {
		return []any{claims[i].event, claims[i].holder, claims[i].admission, until}, nil
	})
	if _, err := p.conns[0].CopyFrom(ctx, pgx.Identifier{"buyers"}, []string{"event", "holder", "admission", "valid_until"}, rows); err != nil {
		return err
	}
	_, err := p.conns[0].Exec(ctx, "VACUUM ANALYZE buyers, seats, runs")
	return err
}

func (p *postgresInventory) claim(ctx context.Context, connection int, claims []claim) ([]response, error) {
	responses := make([]response, len(claims))
	var batch pgx.Batch
	for i := range claims {
		c := &claims[i]
		r := &responses[i]
		query := batch.Queue("SELECT * FROM claim($1, $2, $3, $4, $5, $6, $7)", c.event, c.holder, c.admission, c.key, c.request(), c.quantity, c.seats)
		query.QueryRow(func(row pgx.Row) error {
			var expires time.Time
			err := row.Scan(&r.refused, &r.hold, &expires, &r.seats)
			r.expires = expires.UnixMilli()
			return err
		})
	}
	return responses, p.conns[connection].SendBatch(ctx, &batch).Close()
}

// free returns the event's free seats. Only one of the two tables has records for the event.
func (p *postgresInventory) free(ctx context.Context, event int) ([]int, error) {
	rows, _ := p.conns[0].Query(ctx, `SELECT seat FROM seats WHERE event = $1 AND hold IS NULL
		UNION ALL SELECT generate_series(stop - free, stop - 1) FROM runs WHERE event = $1`, event)
	return pgx.CollectRows(rows, pgx.RowTo[int]) // also returns the error of Query
}
