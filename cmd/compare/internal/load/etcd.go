//go:build linux

package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/usherhq/usher/cmd/internal/process"
)

const etcdConnections = 8

// EtcdClaims measures transactions that write a seat's key if it does not exist. Each is on the disks of a majority before it is
// acknowledged.
func EtcdClaims(name string, nodes, callers int) *Load {
	return &Load{
		Name: name, Programs: []string{"etcd"},
		measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			return etcd(ctx, lab, nodes, callers, d)
		},
	}
}

func startEtcd(ctx context.Context, lab *process.Lab, nodes int) (clientURLs []string, _ error) {
	var peerURLs, members []string
	for i := range nodes {
		clientPort, err := lab.Port()
		if err != nil {
			return nil, err
		}
		peerPort, err := lab.Port()
		if err != nil {
			return nil, err
		}
		clientURLs = append(clientURLs, fmt.Sprintf("http://127.0.0.1:%d", clientPort))
		peerURLs = append(peerURLs, fmt.Sprintf("http://127.0.0.1:%d", peerPort))
		members = append(members, fmt.Sprintf("n%d=%s", i, peerURLs[i]))
	}
	for i := range nodes {
		dir, err := lab.Folder("etcd")
		if err != nil {
			return nil, err
		}
		// A node responds only once its peers are up, so do not wait for it here.
		_, err = lab.Start(ctx, process.Options{Name: fmt.Sprint("etcd-", i)}, "etcd", "--name", fmt.Sprint("n", i), "--data-dir", dir,
			"--listen-client-urls", clientURLs[i], "--advertise-client-urls", clientURLs[i],
			"--listen-peer-urls", peerURLs[i], "--initial-advertise-peer-urls", peerURLs[i],
			"--initial-cluster", strings.Join(members, ","), "--logger", "zap", "--log-level", "error")
		if err != nil {
			return nil, err
		}
	}
	return clientURLs, nil
}

func etcd(ctx context.Context, lab *process.Lab, nodes, callers int, d time.Duration) (Figures, error) {
	clientURLs, err := startEtcd(ctx, lab, nodes)
	if err != nil {
		return Figures{}, err
	}

	c := etcdCallers{clients: make([]*clientv3.Client, min(callers, etcdConnections))}
	for i := range c.clients {
		endpoint := clientURLs[i%nodes]
		c.clients[i], err = clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop(), Context: ctx})
		if err != nil {
			return Figures{}, err
		}
		defer c.clients[i].Close()
		writes := func(ctx context.Context) error { _, err := c.clients[i].Put(ctx, "ready", ""); return err }
		if err := process.Await(ctx, "etcd", writes); err != nil {
			return Figures{}, err
		}
	}
	return c.run(ctx, callers, d)
}

type etcdCallers struct {
	clients  []*clientv3.Client
	lastSeat atomic.Int64
}

func (c *etcdCallers) run(ctx context.Context, callers int, d time.Duration) (Figures, error) {
	ctx, cancel := context.WithTimeout(ctx, d+30*time.Second)
	defer cancel()
	took := make([][]time.Duration, callers)
	errs := make([]error, callers)
	start := time.Now()
	var wg sync.WaitGroup
	for i := range callers {
		wg.Go(func() {
			for time.Since(start) < d && errs[i] == nil {
				begun := time.Now()
				seat := fmt.Sprint("seat/", c.lastSeat.Add(1))
				errs[i] = claimKey(ctx, c.clients[i%len(c.clients)], seat)
				took[i] = append(took[i], time.Since(begun))
			}
		})
	}
	wg.Wait()
	elapsed := time.Since(start)
	all := slices.Concat(took...)
	f := Figures{PerSecond: float64(len(all)) / elapsed.Seconds()}
	f.latencies(all)
	return f, errors.Join(errs...)
}

// claimKey writes a key that does not exist, which etcd expresses as a create revision of 0.
func claimKey(ctx context.Context, c *clientv3.Client, seat string) error {
	answer, err := c.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(seat), "=", 0)).Then(clientv3.OpPut(seat, "holder-12")).Commit()
	if err != nil {
		return fmt.Errorf("etcd: %w", err)
	}
	if !answer.Succeeded {
		return fmt.Errorf("etcd says that the free key %s exists", seat)
	}
	return nil
}
