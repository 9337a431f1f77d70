package engine

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/internal/core/watch"
	"github.com/usherhq/usher/internal/serving"
)

// servingNode has only a pointer, so that it fits into an interface without an allocation.
type servingNode struct{ e *instance }

var _ serving.Node[Place] = servingNode{}

func init() {
	serving.Bind = func(eng any) any { return servingNode{instanceOf(eng.(*Engine))} }
	serving.BindBookings = func(eng any) any { return &bookingsTogether{e: instanceOf(eng.(*Engine))} }
}

func (s servingNode) Published(ctx context.Context, eventID string) (bool, error) {
	if err := s.e.check(ctx); err != nil {
		return false, err
	}
	ref, err := s.e.catalog.Visible(ctx, eventID)
	return err == nil && !ref.Settings.Unpublished, err
}

func (s servingNode) Stale(ctx context.Context, eventID string) (time.Duration, error) {
	ref, _, err := s.e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return 0, err
	}
	return s.e.replicas.StaleFor(ref.Group), nil
}

func (s servingNode) Signals(ctx context.Context, eventID, epoch string) (serving.Watcher, error) {
	w, err := s.e.Watch(ctx, eventID, Cursor{Epoch: epoch})
	if err != nil {
		return nil, err // w in an interface would not be nil
	}
	return w, nil
}

func (s servingNode) EventRevision(ctx context.Context, eventID string) (serving.EventRevision, error) {
	return read(ctx, s.e, catalog.EventID(eventID), func(v txn.View, _ uint32) (serving.EventRevision, error) {
		return serving.EventRevision{Epoch: v.Epoch, SettingsVersion: v.Version, Cancelled: v.Office.IsCancelled(v.No)}, nil
	})
}

func (s servingNode) LimitedTypes(ctx context.Context, eventID string) (serving.LimitedTypes, error) {
	return read(ctx, s.e, catalog.EventID(eventID), func(v txn.View, _ uint32) (types serving.LimitedTypes, _ error) {
		issued := v.Office.TicketsIssued(v.No)
		for i, limit := range v.Inventory().TypeLimits() {
			if _, reserved := v.Settings.ReservedTypes[limit.Name]; reserved {
				continue
			}
			if types == nil {
				types = make(serving.LimitedTypes)
			}
			types[limit.Name] = string(typeStatus(&limit, issued[i], v.Now))
		}
		return types, nil
	})
}

func (s servingNode) ReservedTypes(ctx context.Context, eventID string) map[string]eventspec.ReservedType {
	if s.e.check(ctx) != nil {
		return nil
	}
	ref := s.e.catalog.Cached(eventID)
	if ref == nil {
		ref, _, _ = s.e.find(WithConsistency(ctx, Local), catalog.EventID(eventID))
	}
	if ref == nil {
		return nil
	}
	return ref.Settings.ReservedTypes
}

func (s servingNode) FindChart(ctx context.Context, chartID, sha256 string) (sum string, private bool, err error) {
	info, _, err := s.e.findChart(ctx, chartID, sha256)
	return info.SHA256, info.Private, err
}

func (s servingNode) HeatViewer(ctx context.Context, eventID string) (serving.HeatViewer, error) {
	ref, _, err := s.e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, err
	}
	return watch.NewHeatViewer(s.e.catalog, ref, !s.e.cfg.HeatOff, &s.e.closed), nil
}

func (s servingNode) HeatFrames(ctx context.Context, eventID string) (serving.HeatFrames, error) {
	ref, _, err := s.e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, err
	}
	return watch.NewHeatFrames(s.e.heat, ref), nil
}

func (s servingNode) TrustsCaller(method string) bool {
	return s.e.wasOpened() && s.e.payments.TrustsCaller(method)
}

func (s servingNode) SandboxIsLocal() bool { return s.e.cfg.LocalSandbox }

func (s servingNode) SetWarning(about, text string) {
	if s.e.isOpen() {
		s.e.node().SetWarning(about, text)
	}
}

func (s servingNode) SetGateways(gateways []serving.Gateway) {
	if s.e.isOpen() {
		s.e.node().SetGateways(gateways)
	}
}

func (s servingNode) Meet(others ...serving.Lineage) serving.Lineage {
	if !s.e.isOpen() {
		return serving.Lineage{}
	}
	if s.e.replicas.Alone() { // it has no cluster ID, and would lose its only other name with its first event
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		_, _ = s.e.node().BackupID(ctx) // this fails only if the node cannot sell either
	}
	for _, n := range s.e.nodes() {
		for _, other := range others {
			n.YieldTo(other)
		}
	}
	return s.e.node().Lineage()
}

func (s servingNode) HoldEvent(ctx context.Context, holdID string) (string, error) {
	ref, _, err := s.e.find(ctx, catalog.HoldID(holdID))
	if err != nil {
		return "", err
	}
	return ref.ID, nil
}

func (s servingNode) BookingOwner(ctx context.Context, bookingID string) (holderID string, eventIDs []string, _ error) {
	ref, n, err := s.e.find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return "", nil, err
	}
	var isBundle bool
	err = txn.Read(ctx, ref, func(v txn.View) (err error) {
		holderID, isBundle, err = billing.HolderOf(v, n)
		if err == nil && !isBundle && records.HidesBooking(identityFrom(ctx), v, n) {
			return ErrUnknownBooking
		}
		return err
	})
	if err != nil {
		return "", nil, err
	}
	if !isBundle {
		return holderID, []string{ref.ID}, nil
	}
	b, err := readBooking(ctx, ref, n, txn.Fresh, currentState)
	return b.HolderID, append(convert(b.Items, func(it HoldItem) string { return it.EventID }), b.EventID), err
}
