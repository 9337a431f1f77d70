//go:build linux

package main

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/internal/process"
)

var packages = map[string]struct{ debian, conda string }{
	"redis-server": {"redis-server", "redis-server"}, "redis-cli": {"redis-tools", "redis-server"}, "redis-benchmark": {"redis-tools", "redis-server"},
	"initdb": {"postgresql", "postgresql"}, "postgres": {"postgresql", "postgresql"}, "pg_isready": {"postgresql", "postgresql"},
	"psql": {"postgresql", "postgresql"}, "pgbench": {"postgresql", "postgresql"}, "pg_basebackup": {"postgresql", "postgresql"},
	"etcd": {"etcd-server", "etcd"}, "nginx": {"nginx", "nginx"}, "wrk": {"wrk", "wrk"}, "valkey-server": {"valkey-server", "valkey-server"},
}

func missingPrograms(lab *process.Lab, loads []timedLoad) (missing []string) {
	for _, l := range loads {
		for _, program := range l.Programs {
			if _, err := lab.Find(program); err != nil && !slices.Contains(missing, program) {
				missing = append(missing, program)
			}
		}
	}
	return missing
}

func without(loads []timedLoad, missing []string) []timedLoad {
	return slices.DeleteFunc(loads, func(l timedLoad) bool {
		return slices.ContainsFunc(l.Programs, func(program string) bool { return slices.Contains(missing, program) })
	})
}

func installHelp(missing []string) error {
	var debian, conda []string
	for _, program := range missing {
		debian, conda = append(debian, packages[program].debian), append(conda, packages[program].conda)
	}
	names := func(s []string) string { slices.Sort(s); return strings.Join(slices.Compact(s), " ") }
	return errors.New("not installed: " + strings.Join(missing, ", ") + `
  Debian, Ubuntu:  apt install ` + names(debian) + `
                   (this also starts servers as services: stop them before you measure)
  conda-forge:     conda create -p DIR -c conda-forge ` + names(conda) + `
                   then add --programs DIR/bin (Valkey and Redis each need their own DIR)
  or leave out what needs them: --skip-missing`)
}

func versions(lab *process.Lab) map[string]string {
	number := regexp.MustCompile(`\d+\.\d+(\.\d+)?`)
	found := map[string]string{}
	for _, p := range []struct{ system, program, flag string }{
		{"Redis", "redis-server", "--version"}, {"Valkey", "valkey-server", "--version"},
		{"PostgreSQL", "postgres", "--version"}, {"etcd", "etcd", "--version"}, {"nginx", "nginx", "-v"},
	} {
		if out, err := lab.Version(p.program, p.flag); err == nil {
			found[p.system] = number.FindString(out)
		}
	}
	return found
}
