package transport

import (
	"log"
	"log/slog"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

func TestDefaultSandboxIsReported(t *testing.T) {
	const subject = "Config.Payments"
	for _, name := range []string{"server's log", "engine's log", "default log", "wrapper", "explicit"} {
		t.Run(name, func(t *testing.T) {
			var given, standard lines
			defer log.SetOutput(log.Writer())
			log.SetOutput(&standard)
			cfg := engine.Config{Groups: 1}
			options := []option{onlyNode}
			want := [3]int{1, 0, 1} // in the given log, the default log and Warnings
			switch name {
			case "server's log":
				options = append(options, logTo(&given))
			case "engine's log":
				cfg.Logger = slog.New(slog.NewTextHandler(&given, nil))
			case "default log":
				want = [3]int{0, 1, 1}
			case "wrapper":
				options = append(options, logTo(&given), byUser(engine.BuyerCaller), wrapped(func(e Engine) Engine { return struct{ Engine }{e} }))
			case "explicit":
				cfg.Payments = map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}
				want = [3]int{}
			}
			e := enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))
			said := func() [3]int {
				return [3]int{len(given.with(subject)), len(standard.with(subject)), strings.Count(strings.Join(e.Warnings(), ""), subject)}
			}
			if got := said(); got != [3]int{} {
				t.Errorf("without a server: %v", got)
			}
			for range 2 {
				newServer(t, append(options, onEngine(e))...)
				if said() != want {
					t.Errorf("%v, want %v", said(), want)
				}
			}
		})
	}
}
