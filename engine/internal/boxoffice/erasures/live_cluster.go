package erasures

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

func (s *Service) viewDirectory(f func(*directory.Directory)) error {
	return s.Replicas.Reader(directoryGroup).ViewDirectory(f)
}

func (s *Service) viewOffice(group int, f func(*boxoffice.Office)) error {
	return s.Replicas.Reader(group).ViewOffice(f)
}

func (s *Service) viewRooms(group int, f func(*waitroom.Rooms)) error {
	return s.Replicas.Reader(group).ViewRooms(f)
}

// auditOutbox first lets the nodes file their results, since only its result says which booking an entry has made.
func (s *Service) auditOutbox(ctx context.Context, group int) (audit.Outbox, error) {
	ctx, cancel := context.WithTimeout(ctx, replicas.ElectionWait)
	defer cancel()
	_ = s.Filer.Collect(ctx, func() {}) // the outbox has whatever this fails to file
	return s.Replicas.Reader(group).AuditOutbox()
}

func (*Service) isRestore() bool { return false }

func (s *Service) catchUp(ctx context.Context, group int) error {
	return s.Replicas.CatchUp(ctx, group, replicas.Linearizable)
}

func (s *Service) commit(ctx context.Context, group int, c command.Command) error {
	if _, err := s.Replicas.Commit(ctx, group, c); err != nil {
		return err
	}
	return s.Replicas.AwaitWrites(ctx, group)
}

func (s *Service) pin(at eventRef) func() { return s.Replicas.Reader(at.group).Pin(at.event) }

func (s *Service) pinRoom(group int, room uint32) func() {
	return s.Replicas.Reader(group).PinRoom(room)
}
