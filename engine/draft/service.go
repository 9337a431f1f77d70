package draft

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
)

// Service saves and reads drafts. Its methods are safe for concurrent use. They return engine.ErrForbidden for a chart id of a venue
// that the caller lacks, and for a caller that is limited to some events.
type Service struct {
	impl any // *service, hidden to keep builds fast: see engine/instance.go
}

type service struct {
	catalog *catalog.Catalog

	ready  func(context.Context, ...error) error
	venues func(context.Context) []string
	key    keyFunc
}

const directoryGroup = 0

// serviceOf returns nil for a nil or zero Service, so that methods panic only if they need its state.
func serviceOf(svc *Service) (s *service) {
	if svc != nil {
		s, _ = svc.impl.(*service)
	}
	return s
}

// These keep internal types out of the package's documentation.
type (
	engineCatalog = *catalog.Catalog
	keyFunc       = func(ctx context.Context, operation, value string) txn.Key
)

// New returns the Service of an engine. Only package engine calls it. ready checks the engine and the input, venues returns the
// venues that share the caller's quotas, and key the caller's idempotency key.
func New(c engineCatalog, ready func(context.Context, ...error) error, venues func(context.Context) []string, key keyFunc) *Service {
	return &Service{&service{c, ready, venues, key}}
}

// Save creates or replaces a draft. A retry succeeds as long as its save is the latest one. Errors: ErrChanged, *quota.Error,
// *engine.InvalidError, consensus errors.
func (svc *Service) Save(ctx context.Context, r Save) (Draft, error) {
	s := serviceOf(svc)
	replaces, invalid := parseRevision(r.IfRevision)
	if err := s.beginWrite(ctx, r.ChartID, invalid, r.check()); err != nil {
		return Draft{}, err
	}

	// Without an idempotency key, a random one lets the command be proposed again if its result is lost.
	key := s.key(ctx, "save draft", r.IdempotencyKey)
	cmd := &directory.SaveDraft{
		ChartID: r.ChartID, By: s.venues(ctx), Revision: newRevision(), IfRevision: replaces, KeepPictures: r.Pictures == nil,
		Key:          key.OrRandom(r.ChartID),
		DraftContent: directory.DraftContent{Name: r.Name, Seats: uint32(r.Seats), Edited: r.Edited},
	}
	_, _ = hex.Decode(cmd.Base[:], []byte(r.BaseSHA256)) // it was checked
	if caller := s.catalog.Identity(ctx); caller != nil {
		name := caller.Name[:min(len(caller.Name), directory.MaxDraftText)]
		cmd.SavedBy = strings.ToValidUTF8(name, "") // the cut may have split a character
	}

	var pictures []byte
	if len(r.Pictures) > 0 {
		pictures, _ = json.Marshal(r.Pictures) // cannot fail
	}
	var res shard.Result
	err := txn.Once(ctx, s.catalog.Replicas, key, r, func(ctx context.Context) (err error) {
		res, err = s.catalog.Charts.SaveDraft(ctx, cmd, r.Design, pictures)
		return catalog.ForeignChart(err)
	})
	if err != nil {
		return Draft{}, err
	}

	// Reading the draft back could return another editor's revision, which this editor would then overwrite. The result has the
	// revision in Token, and the time of the save in Expires.
	return describe(&directory.Draft{ChartID: r.ChartID, Revision: res.Token, SavedAt: res.Expires, DraftContent: cmd.DraftContent}), nil
}

// Delete deletes a draft. Errors: ErrUnknown, ErrChanged, *engine.InvalidError, consensus errors.
func (svc *Service) Delete(ctx context.Context, r Deletion) error {
	s := serviceOf(svc)
	revision, invalid := parseRevision(r.IfRevision)
	if err := s.beginWrite(ctx, r.ChartID, input.CheckID("chart_id", r.ChartID), invalid, input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey)); err != nil {
		return err
	}
	key := s.key(ctx, "delete draft", r.IdempotencyKey)
	cmd := &directory.DeleteDraft{ChartID: r.ChartID, By: s.venues(ctx), IfRevision: revision, Key: key.OrRandom(r.ChartID + " " + r.IfRevision)}
	return txn.Once(ctx, s.catalog.Replicas, key, r, func(ctx context.Context) error {
		_, err := s.catalog.Replicas.Commit(ctx, directoryGroup, cmd)
		return catalog.ForeignChart(err)
	})
}

// beginWrite checks the chart's owner although the state machine does too. The state machine knows only the venues that share the
// caller's quotas, and a call from a web page may be limited to fewer.
func (s *service) beginWrite(ctx context.Context, chartID string, invalid ...error) error {
	if err := s.ready(ctx, invalid...); err != nil {
		return err
	}
	return s.catalog.CheckChartOwner(ctx, chartID)
}

// newRevision never returns 0, which stands for no revision.
func newRevision() uint64 {
	var b [8]byte
	rand.Read(b[:])
	return max(binary.BigEndian.Uint64(b[:]), 1)
}

// Get returns the draft of a chart id. Errors: ErrUnknown, *engine.InvalidError, read errors.
func (svc *Service) Get(ctx context.Context, chartID string) (WithDesign, error) {
	s := serviceOf(svc)
	if err := s.ready(ctx, input.CheckID("chart_id", chartID)); err != nil {
		return WithDesign{}, err
	}
	venues, err := s.catalog.WholeVenues(ctx)
	if err != nil {
		return WithDesign{}, err
	}
	stored, design, pictures, err := s.catalog.Charts.Draft(ctx, chartID, venues)
	if err != nil {
		return WithDesign{}, catalog.ForeignChart(err)
	}
	whole := WithDesign{Draft: describe(stored), Design: design, Pictures: map[string]string{}}
	if pictures != nil {
		if err := json.Unmarshal(pictures, &whole.Pictures); err != nil {
			return WithDesign{}, fmt.Errorf("%w: the pictures of the draft of %s: %w", disk.ErrDamaged, chartID, err)
		}
	}
	return whole, nil
}

// List lists the drafts that the caller's venues own, by chart id. Errors: *engine.InvalidError, read errors.
func (svc *Service) List(ctx context.Context, f Filter) (Page, error) {
	s := serviceOf(svc)
	if err := s.ready(ctx, input.PageLimit(&f.Limit), input.CheckOptionalID("after", f.After), input.CheckPrintable("q", f.Query, settings.MaxName)); err != nil {
		return Page{}, err
	}
	venues, err := s.catalog.WholeVenues(ctx)
	if err != nil {
		return Page{}, err
	}
	all, err := s.catalog.Charts.Drafts(ctx, venues)
	if err != nil {
		return Page{}, err
	}

	page := Page{Items: []Draft{}}
	matches := catalog.ChartSearch(f.Query)
	for _, stored := range all {
		if stored.ChartID <= f.After || !matches(stored.ChartID, stored.Name) {
			continue
		}
		if len(page.Items) == f.Limit {
			page.Next = page.Items[f.Limit-1].ChartID
			break
		}
		page.Items = append(page.Items, describe(stored))
	}
	return page, nil
}
