//go:build !linux && !windows

package sockuser

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"
)

// check asks lsof, which is part of macOS. The kernel's own table has a private layout. Unless this process is root, lsof shows only
// its user's sockets, so all others are unknown, including root's.
func (c connection) check() error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	output, err := exec.CommandContext(ctx, "/usr/sbin/lsof", "-nP", "-F", "un", fmt.Sprint("-iTCP:", c.client.Port())).Output()
	if _, ran := errors.AsType[*exec.ExitError](err); err != nil && !ran { // lsof also fails if it finds nothing
		return err
	}
	uid, err := c.userInLsof(string(output))
	if err != nil {
		return err
	}
	return checkUID(uid)
}
