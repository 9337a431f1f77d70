package main

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/proptest/internal/mutation"
)

// suite is the tests of one model, which must kill its mutants.
type suite struct {
	name  string
	dir   string // its package, below proptest
	tests string // a pattern for its tests, which leaves out those that use rapid, because shrinking takes time

	// seeds matches what the first of the suite's tests plays in an ordinary run with the build tag slow.
	seeds int // a mutant that passes this many seeds has survived
	batch int // seeds per process; small batches let several tests take turns, and keep the control short
}

var suites = []suite{
	{"seats", "model/seats", "ShardFromSeeds|BuyersAgainstModel|GuestsAgainstModel|SearchesOfRandomCharts|Replicas", 200, 1},
	{"bundles", "model/seats", "GroupsFromSeeds", 160, 10},
	{"boxoffice", "model/boxoffice", "OfficeFromSeeds", 200, 20},
	{"rooms", "model/rooms", "RoomsFromSeeds", 100, 5},
	{"forgetting", "model/rooms", "ForgettingFromSeeds", 10, 1},
	{"checkout", "model/checkout", "SagasFromSeeds", 10_000, 200},
	{"venues", "model/boxoffice", "VenuesFromSeeds", 200, 20},
	{"callers", "model/boxoffice", "CallersFromSeeds", 100, 20},
	{"blocks", "model/boxoffice", "BlocksFromSeeds", 400, 20},
	{"caps", "model/boxoffice", "CapsFromSeeds", 200, 10},
	{"groups", "model/boxoffice", "ImportsFromSeeds|RelayFromSeeds", 100, 10},
	{"tour", "model/boxoffice", "TourFromSeeds", 200, 10},
	{"stock", "model/boxoffice", "StockFromSeeds", 200, 10},
	{"guarantee", "model/boxoffice", "GuaranteeFromSeeds", 200, 10},
	{"networks", "model/boxoffice", "NetworksFromSeeds", 100, 10},
	{"added", "model/boxoffice", "AddedRoomsFromSeeds", 200, 20},
	{"features", "engine/features", "FeaturesFromSeeds|TaxesFromSeeds|FeaturesWhileAnEventIsCancelled|FeaturesAfterTheDoorsOpen", 60, 1},
	{"requests", "engine/features", "RequestsFromSeeds", 60, 1},
	{"seasons", "engine/features", "SeasonsFromSeeds", 60, 1},
	{"spans", "engine/features", "SpansFromSeeds", 60, 1},
	{"views", "engine/features", "ViewsFromSeeds", 40, 1},
	{"units", "engine/units", "UnitsFromSeeds", 30, 2},
	{"stays", "engine/stays", "StaysFromSeeds", 30, 2},
	{"claims", "engine/claims", "ClaimsAgainstModel|LostClaimsStayOutOfTheLog", 60, 4},
}

func (s suite) mutantsFile() string {
	file := "mutants.diff"
	if s.name != filepath.Base(s.dir) {
		file = s.name + "_" + file
	}
	return filepath.Join("proptest", s.dir, "testdata", file)
}

// sources holds mutated files by their paths.
type sources struct {
	switched map[string][]byte            // with all mutants that can be switched
	ownBuild map[string]map[string][]byte // with each other mutant, by its name
}

func mutate(module *mutation.Module, mutants []mutation.Mutant) (s sources, err error) {
	s.ownBuild = map[string]map[string][]byte{}
	var switched []mutation.Mutant
	for _, m := range mutants {
		if _, err := module.ApplySwitched(m); !errors.Is(err, mutation.ErrNotSwitchable) {
			switched = append(switched, m)
			continue
		}
		s.ownBuild[m.Name], err = module.Apply(m)
		if err != nil {
			return s, err
		}
	}
	s.switched, err = module.ApplySwitched(switched...)
	return s, err
}

type runner struct {
	suite
	sources
	bin    string       // the tests, with all mutants that can be switched
	passed map[int]bool // the batches that have passed without a mutant, by their first seed
}

// killOwn tries to kill those of the mutants that belong to the suite, and prints each result. It builds its tests in dir.
func (s suite) killOwn(sources sources, dir string, mutants []mutation.Mutant) (killed int, err error) {
	own := slices.DeleteFunc(slices.Clone(mutants), func(m mutation.Mutant) bool { return !strings.HasPrefix(m.Name, s.name+"/") })
	if len(own) == 0 {
		return 0, nil
	}
	r := &runner{s, sources, filepath.Join(dir, s.name), map[int]bool{}}
	if err := s.build(r.bin, sources.switched); err != nil {
		return 0, fmt.Errorf("%s: %w", s.name, err)
	}
	for _, m := range own {
		if how, err := r.kill(m); err != nil {
			fmt.Printf("FAILED %s: %v\n", m.Name, err)
		} else {
			killed++
			fmt.Printf("killed %s: %.140s\n", m.Name, how)
		}
	}
	return killed, nil
}

// build compiles the suite's tests into bin. changed maps files to their mutated contents.
func (s suite) build(bin string, changed map[string][]byte) error {
	return mutation.BuildWith(".", changed, bin, "./proptest/"+s.dir, "test", "-c", "-vet=off")
}

// kill plays batches of seeds until the tests fail with a mutant, and returns how. As a control, the same batch must pass without
// the mutant.
func (r *runner) kill(m mutation.Mutant) (how string, err error) {
	bin := r.bin
	if changed := r.ownBuild[m.Name]; changed != nil {
		bin += "-own"
		if err := r.build(bin, changed); err != nil {
			return "", err
		}
	}
	for first := 0; first < r.seeds; first += r.batch {
		how, err = r.play(bin, m.Name, first)
		if err != nil {
			return "", err
		} else if how != "" {
			return how, r.control(first)
		}
	}
	return "", fmt.Errorf("it has survived %d seeds", r.seeds)
}

func (r *runner) control(first int) error {
	if r.passed[first] {
		return nil
	}
	failure, err := r.play(r.bin, "", first)
	if failure != "" {
		err = fmt.Errorf("the tests fail without a mutant too: %s", failure)
	}
	r.passed[first] = err == nil
	return err
}

// play runs a batch of seeds. A batch takes seconds, so the timeout only ends one that hangs.
func (s suite) play(bin, mutant string, first int) (failure string, err error) {
	cmd := exec.Command(bin, "-test.run", "^Test("+s.tests+")$", "-test.failfast", "-test.timeout", "5m")
	cmd.Env = append(cmd.Environ(), mutation.Switch+"="+mutant,
		fmt.Sprint("USHER_PROPTEST_SEED=", first), fmt.Sprint("USHER_PROPTEST_SEEDS=", s.batch), fmt.Sprint("USHER_PROPTEST_SALES=", s.batch))
	return verdict(cmd)
}

var (
	errNoVerdict = errors.New("the tests have neither passed nor failed")
	// unfinished matches what package testing and enginetest.Drain print if tests do not get to a result.
	unfinished = regexp.MustCompile(`panic: test timed out|no tests to run|does not become idle`)
	// noise matches all that a failed test prints before its message.
	noise = regexp.MustCompile(`--- FAIL: |\([\d.]+s\)|\w+\.go:\d+: (USHER_PROPTEST_\w+=\d+)?`)
)

// verdict returns a test binary's failure in one line, or "" if it has passed. A timeout or a signal is errNoVerdict: if it
// counted as a failure, a slow machine would kill every mutant.
func verdict(cmd *exec.Cmd) (failure string, err error) {
	out, err := cmd.CombinedOutput()
	endedAbnormally := err != nil && !bytes.Contains(out, []byte("--- FAIL: "))
	if endedAbnormally || unfinished.Match(out) {
		return "", fmt.Errorf("%w (%v)\n%.1500s", errNoVerdict, err, out)
	}
	if err == nil {
		return "", nil
	}
	return strings.Join(strings.Fields(noise.ReplaceAllString(string(out), "")), " "), nil
}
