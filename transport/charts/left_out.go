package charts

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
)

// leftOut counts the fields of a third-party document that Usher's charts do not have.
type leftOut []leftField

type leftField struct {
	field, first, problem string
	times                 int
}

const noEquivalent = "was ignored: Usher's charts have no equivalent"

func (l *leftOut) note(field, path, problem string) {
	i := slices.IndexFunc(*l, func(f leftField) bool { return f.field == field })
	if i < 0 {
		i = len(*l)
		*l = append(*l, leftField{field: field, first: path, problem: problem})
	}
	(*l)[i].times++
}

func (l leftOut) warnings() (list []chart.Problem) {
	for _, f := range l {
		if f.times > 1 {
			f.problem += fmt.Sprintf(" (%d times in all)", f.times)
		}
		list = append(list, chart.Problem{Where: f.first + "." + f.field, Problem: f.problem})
	}
	return list
}
