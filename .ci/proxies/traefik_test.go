package proxies

import (
	"net/http"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/gate"
)

// hostRule is longer than the rule of the gate's router, which gives it the higher priority by default.
const hostRule = "Host(`127.0.0.1`) || Host(`shop.test`) || Host(`www.shop.test`)"

// startTraefik takes more edits of the dynamic configuration.
func (s setup) startTraefik(oldAndNew ...string) string {
	blocks := s.documented("Traefik")
	dynamic := s.save("dynamic.yaml", s.edited(blocks[0], append(oldAndNew, "PathPrefix(`/`)", hostRule)...))
	static := s.edited(blocks[1], ":80", s.address) + "global: {checkNewVersion: false, sendAnonymousUsage: false}\nproviders: {file: {filename: " + dynamic + "}}\n"
	origin := s.start("traefik", "--configFile="+s.save("static.yaml", static))
	process.Eventually(s.t, func() error { // Traefik listens before it has its routes
		_, err := process.API{Base: origin}.Expect(http.StatusOK, process.Get("/robots.txt"), nil)
		return err
	})
	return origin
}

func TestTraefik(t *testing.T) {
	t.Parallel()
	gate.CheckAll(t, func(t *testing.T, flags ...string) string { return prepare(t, forwardAuth, flags...).startTraefik() })

	s := prepare(t, forwardAuth, gate.Flags...)
	s.startTraefik()
	s.checkBehindBalancer()
}

func TestCheckFindsTraefiksPriority(t *testing.T) {
	t.Parallel()
	s := prepare(t, forwardAuth)
	s.startTraefik(", priority: 100000", "")
	s.expectProblem(t, "highest priority")
}
