// Package metrics counts the results of claims, joins and admission checks, and registers collectors with the embedder's
// Registerer. The metrics of the log are in raftfsm.
package metrics

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/internal/guard"
)

// Registry records what was registered with the embedder's Registerer, so that Forget can free the Registerer for the next engine.
type Registry struct {
	prometheus.Registerer
	guard *guard.Guard
	mu    sync.Mutex
	list  []prometheus.Collector
}

// NewRegistry accepts a nil reg.
func NewRegistry(reg prometheus.Registerer, g *guard.Guard) *Registry {
	return &Registry{Registerer: reg, guard: g}
}

func (r *Registry) OrNil() prometheus.Registerer {
	if r.Registerer == nil {
		return nil
	}
	return r
}

func (r *Registry) Register(c prometheus.Collector) error {
	err := r.guard.Run("Config.Registerer", "Register", func() error { return r.Registerer.Register(c) })
	if err == nil {
		r.mu.Lock()
		r.list = append(r.list, c)
		r.mu.Unlock()
	}
	return err
}

func (r *Registry) Add(all ...prometheus.Collector) error {
	if r.Registerer == nil {
		return nil
	}
	for _, c := range all {
		if err := r.Register(c); err != nil {
			return err
		}
	}
	return nil
}

func (r *Registry) Forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.list {
		_ = r.guard.Run("Config.Registerer", "Unregister", func() error { r.Unregister(c); return nil }) // Run has logged the panic
	}
	r.list = nil
}
