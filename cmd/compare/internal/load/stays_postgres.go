//go:build linux

package load

import (
	"context"
	_ "embed"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/usherhq/usher/cmd/internal/process"
)

// staysSQL keeps the stays in one room from overlapping with an exclusion constraint.

//go:embed stays.sql
var staysSQL string

// In the claims, $1 is the wanted room, or for claimAnySQL the number of rooms. $2 and $3 are the first and the last night, counted
// from 1 January 2099, and $4 is the holder.
const (
	nightsSQL     = `daterange(date '2099-01-01' + $2::int, date '2099-01-01' + $3::int + 1)`
	claimNamedSQL = `INSERT INTO stays (room, during, holder) VALUES ($1, ` + nightsSQL + `, $4) ON CONFLICT DO NOTHING RETURNING room`
	claimAnySQL   = `SELECT room FROM claim_any($1, ` + nightsSQL + `, $4) room WHERE room IS NOT NULL`
	takenSQL      = `SELECT room, generate_series(lower(during) - date '2099-01-01', upper(during) - date '2099-01-01' - 1) FROM stays`
)

// Postgres sends each batch of claims as one pipelined transaction. Use at most 90 connections.
func (s Stays) Postgres(name string, standbys int) *Load {
	measure := func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		conns, err := tunedPostgres(ctx, lab, s.Connections, standbys)
		defer closeAll(ctx, conns)
		if err != nil {
			return Figures{}, err
		}
		if _, err := conns[0].Exec(ctx, staysSQL); err != nil {
			return Figures{}, err
		}
		h := &postgresHotel{Stays: s, conns: conns}

		// A dummy stay makes each connection prepare its statement before the clock starts. sell empties the table again.
		for c := range conns {
			if _, err := h.claim(ctx, c, []stay{{}}); err != nil {
				return Figures{}, err
			}
		}
		return s.sell(ctx, h, nil, d)
	}
	return &Load{Name: name, Programs: []string{"initdb", "postgres", "pg_isready", "pg_basebackup"}, measure: measure}
}

type postgresHotel struct {
	Stays
	conns []*pgx.Conn
}

func (p *postgresHotel) open(ctx context.Context) error {
	_, err := p.conns[0].Exec(ctx, "TRUNCATE stays")
	return err
}

func (p *postgresHotel) claim(ctx context.Context, connection int, stays []stay) ([]int, error) {
	rooms := make([]int, len(stays))
	var batch pgx.Batch
	for i, s := range stays {
		var query *pgx.QueuedQuery
		if p.Search {
			query = batch.Queue(claimAnySQL, p.Rooms, s.first, s.last, s.holder)
		} else {
			query = batch.Queue(claimNamedSQL, s.room, s.first, s.last, s.holder)
		}
		query.QueryRow(func(row pgx.Row) error {
			err := row.Scan(&rooms[i])
			if errors.Is(err, pgx.ErrNoRows) {
				rooms[i] = noRoom
				return nil
			}
			return err
		})
	}
	return rooms, p.conns[connection].SendBatch(ctx, &batch).Close()
}

func (p *postgresHotel) taken(ctx context.Context) ([]roomNight, error) {
	rows, _ := p.conns[0].Query(ctx, takenSQL) // CollectRows returns the error
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (at roomNight, _ error) {
		err := row.Scan(&at.room, &at.night)
		return at, err
	})
}
