package crowd

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"syscall"

	"github.com/usherhq/usher/cmd/internal/process"
)

// loads are the child processes that simulate the crowd. Orders and tallies travel as gob over their standard input and output.
type loads struct {
	process.Tier
	orders  []*gob.Encoder
	tallies []*gob.Decoder
}

// start starts n processes. When ctx ends, their connections are closed, which ends any wait for them.
func (l *loads) start(ctx context.Context, lab *process.Lab, binary string, n int) error {
	for i := range n {
		name := fmt.Sprint("load-", i+1)
		ours, theirs, err := process.SocketPair(name)
		if err != nil {
			return err
		}
		// Keep the child's end open too. A crash is then reported by process.Lab, with the child's log, and not as an EOF here.
		context.AfterFunc(ctx, func() {
			_ = ours.Close()
			_ = theirs.Close()
		})
		p, err := lab.Start(ctx, process.Options{Name: name, Stop: syscall.SIGKILL, Stdio: theirs}, binary, "bench", "crowd-load")
		if err != nil {
			return err
		}
		l.Tier = append(l.Tier, p)
		l.orders = append(l.orders, gob.NewEncoder(ours))
		l.tallies = append(l.tallies, gob.NewDecoder(ours))
	}
	return nil
}

func (l *loads) order(o order, sum *tally) error {
	for i, to := range l.orders {
		o.Plan.Process = i
		o.Plan.Processes = len(l.orders)
		if err := to.Encode(o); err != nil {
			return err
		}
	}
	for _, from := range l.tallies {
		var t tally
		if err := from.Decode(&t); err != nil {
			return err
		}
		if t.Error != "" {
			return errors.New(t.Error)
		}
		sum.Add(t)
	}
	return nil
}
