package main

import (
	"fmt"
	"io"
)

// findings has the problems, and counts what was checked, because a check that found nothing to check has not passed.
type findings struct {
	problems  []string
	objects   int // of Kubernetes
	services  int // of compose
	nodes     int // of clusters
	gateways  int // services and Deployments
	units     int // of systemd
	flags     int // given to usher
	variables int // USHER_…
}

func (l *findings) add(where, format string, args ...any) {
	l.problems = append(l.problems, where+": "+fmt.Sprintf(format, args...))
}

func (l *findings) summary() string {
	return fmt.Sprintf("%d objects of Kubernetes, %d services of compose, %d nodes of clusters, %d gateways, %d units, %d flags, %d variables",
		l.objects, l.services, l.nodes, l.gateways, l.units, l.flags, l.variables)
}

// report prints the problems. It returns true if there are none.
func (l *findings) report(w io.Writer) bool {
	for _, problem := range l.problems {
		fmt.Fprintln(w, "  WRONG:", problem)
	}
	if l.objects == 0 || l.services == 0 || l.nodes == 0 || l.gateways == 0 || l.units == 0 || l.flags == 0 || l.variables == 0 {
		fmt.Fprintln(w, "  WRONG: nothing was found to check of at least one kind")
		return false
	}
	return len(l.problems) == 0
}
