package catalog

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
)

// draftSum identifies the design or the pictures of a draft. The prefix keeps it apart from a chart or a plan with the same
// bytes. The chart id keeps it apart from the documents of other drafts, so that nobody can tell from a quick save what another
// organizer has stored.
func draftSum(chartID string, data []byte) ChartSum {
	h := sha256.New()
	fmt.Fprintf(h, "usher draft\x00%s\x00", chartID)
	h.Write(data)
	return ChartSum(h.Sum(nil))
}

// SaveDraft sends a draft's design and its pictures, which may be nil, and then commits cmd with their hashes and sizes. It sends
// nothing for a save that the directory would reject.
func (s *ChartStore) SaveDraft(ctx context.Context, cmd *directory.SaveDraft, design, pictures []byte) (res shard.Result, err error) {
	cmd.Design = directory.DraftDocument{Sum: draftSum(cmd.ChartID, design), Bytes: uint32(len(design))}
	if pictures != nil {
		cmd.Pictures = directory.DraftDocument{Sum: draftSum(cmd.ChartID, pictures), Bytes: uint32(len(pictures))}
	}
	if err := s.precheck(ctx, func(d *directory.Directory) error {
		_, err := d.DraftAfter(cmd)
		return err
	}); err != nil {
		return res, err
	}

	const noSeats = 0
	docs := []*shard.Chart{s.Pack(cmd.Design.Sum, noSeats, design)}
	if pictures != nil {
		docs = append(docs, s.Pack(cmd.Pictures.Sum, noSeats, pictures))
	}
	return s.commitWith(ctx, cmd, docs...)
}

// Draft returns the latest save on any node. pictures is nil if the draft has none. The errors are those of
// [directory.Directory.Draft], and read errors.
func (s *ChartStore) Draft(ctx context.Context, chartID string, by directory.Scope) (draft *directory.Draft, design, pictures []byte, err error) {
	var packedDesign, packedPictures *shard.Chart
	if err := s.readLatest(ctx, func(d *directory.Directory) (err error) {
		draft, err = d.Draft(chartID, by)
		if err == nil { // under one lock, since the next save drops the documents
			packedDesign, packedPictures = d.Chart(draft.Design.Sum), d.Chart(draft.Pictures.Sum)
		}
		return err
	}); err != nil {
		return nil, nil, nil, err
	}

	// The pictures count twice, because the caller decodes them into a second copy.
	if err := replicas.Use(ctx, int(draft.Design.Bytes+2*draft.Pictures.Bytes)); err != nil {
		return nil, nil, nil, err
	}
	design, err = unpackDraft(chartID, packedDesign)
	if err == nil && packedPictures != nil {
		pictures, err = unpackDraft(chartID, packedPictures)
	}
	return draft, design, pictures, err
}

// Drafts returns the drafts by chart id, as of the latest save on any node.
func (s *ChartStore) Drafts(ctx context.Context, by directory.Scope) (all []*directory.Draft, err error) {
	err = s.readLatest(ctx, func(d *directory.Directory) error {
		all = d.OwnedDrafts(by)
		return nil
	})
	return all, err
}

// readLatest reads linearizably, whatever ctx asks for: an editor that opened an older save would see its own work as lost.
func (s *ChartStore) readLatest(ctx context.Context, read func(*directory.Directory) error) error {
	if err := s.replicas.AwaitFreshness(replicas.WithLevel(ctx, replicas.Linearizable), directoryGroup); err != nil {
		return err
	}
	return s.view(read)
}

func unpackDraft(chartID string, packed *shard.Chart) ([]byte, error) {
	data, err := unpack(packed)
	if err == nil && draftSum(chartID, data) != packed.Sum {
		err = fmt.Errorf("%w: the draft of %s does not match its checksum", disk.ErrDamaged, chartID)
	}
	return data, err
}
