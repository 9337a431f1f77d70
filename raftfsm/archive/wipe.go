package archive

import (
	"weak"

	"github.com/usherhq/usher/shard/frame"
)

// extent is a part of the archive's file that has not been wiped.
type extent struct {
	at     int64
	len    uint32
	stored weak.Pointer[inFile]
}

// Wipe overwrites everything in the file except for keep. The file is only appended to, so it has the old versions of events that
// were reloaded and changed. Whatever is still referenced stays readable, from memory: a snapshot in flight may need it.
// Nothing may be stored between the moment at which keep was listed and the call.
func (a *Archive) Wipe(keep []frame.Stored) error {
	kept := make(map[frame.Stored]bool, len(keep))
	for _, s := range keep {
		kept[s] = true
	}
	a.ForgetParsed()
	a.mu.Lock()
	defer a.mu.Unlock()
	var left []extent
	for _, x := range a.extents {
		s := x.stored.Value()
		if s != nil && kept[s] {
			left = append(left, x)
			continue
		}
		if s != nil {
			if err := s.moveToMemory(); err != nil {
				return err
			}
		}
		if _, err := a.file.WriteAt(make([]byte, x.len), x.at); err != nil {
			return err
		}
	}
	if len(left) == len(a.extents) {
		return nil
	}
	if err := a.file.Sync(); err != nil {
		return err
	}
	a.extents = left
	return nil
}

func (s *inFile) moveToMemory() error {
	packed, err := s.read()
	if err == nil {
		s.moved.Store(&packed)
	}
	return err
}
