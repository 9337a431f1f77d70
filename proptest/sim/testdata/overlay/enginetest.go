// The simulator adds this file to package enginetest, to reach a hook that the released API does not offer.

package enginetest

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/testhook"
	"github.com/usherhq/usher/raftfsm"
)

func Tune(c *engine.Config, t raftfsm.Tuning) { testhook.Tune(c, t) }
