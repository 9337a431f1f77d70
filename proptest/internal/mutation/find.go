package mutation

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"strings"
)

type location struct {
	file  *file
	in    decl
	edit  edit
	names names
	err   error // set if the new code does not fit here
}

// find returns the one location that matches the mutant's code. A match must have the same form, and at least
// half of its names must be equal; the function's name counts as one. If there are several matches:
// - Matches in the function that the mutant names come first.
// - If that function exists without a match, a match elsewhere needs all names equal: the code was moved.
// - If that function does not exist, it was renamed, and all matches count.
// - The match with the most equal names is used. A tie is an error.
func (m *Module) find(mutant Mutant) (location, error) {
	pairs, err := mutant.parse()
	if err != nil {
		return location{}, err
	}
	files, err := m.files(mutant.Dir)
	if err != nil {
		return location{}, err
	}
	for _, p := range pairs {
		switch found := m.bestMatches(files, mutant.In, p); len(found) {
		case 0: // the code may be of another kind
		case 1:
			return found[0], found[0].err
		default:
			return location{}, fmt.Errorf("the code was found in several places, %s:\n%s", list(found), mutant.Code)
		}
	}
	return location{}, fmt.Errorf("the code of this mutant was not found in %s, nor elsewhere in %s:\n%s", mutant.In, mutant.Dir, mutant.Code)
}

func list(all []location) string {
	var where []string
	for _, match := range all {
		line := 1 + strings.Count(string(match.file.text[:match.edit.from]), "\n")
		where = append(where, fmt.Sprintf("%s (%s:%d)", match.in.name, filepath.Base(match.file.path), line))
	}
	return strings.Join(where, " and ")
}

// The name of the surrounding function counts as one of a match's equal names. These are its scores.
const (
	inAnyFunction   = 0
	inNamedFunction = 1
)

func (m *Module) bestMatches(files []*file, function string, p pair) []location {
	var here, elsewhere, moved []location
	functionExists := false
	for _, f := range files {
		for _, d := range f.decls {
			if strings.EqualFold(d.name, function) {
				functionExists = true
				here = append(here, m.matches(f, d, p, inNamedFunction)...)
			}
		}
	}
	if len(here) > 0 {
		return mostNames(here)
	}

	for _, f := range files {
		for _, d := range f.decls {
			elsewhere = append(elsewhere, m.matches(f, d, p, inAnyFunction)...)
		}
	}
	if !functionExists {
		return mostNames(elsewhere)
	}

	// The code has moved if all its names are equal, apart from the function's.
	for _, match := range elsewhere {
		if match.names.same == match.names.all-1 {
			moved = append(moved, match)
		}
	}
	return moved
}

func mostNames(all []location) (found []location) {
	most := 0
	for _, match := range all {
		most = max(most, match.names.same)
	}
	for _, match := range all {
		if match.names.same == most {
			found = append(found, match)
		}
	}
	return found
}

func (m *Module) matches(f *file, d decl, p pair, same int) (all []location) {
	try := func(nodes []ast.Node) {
		names := names{imports: f.imports, all: 1, same: same}
		for i, n := range p.is.nodes {
			if !names.matches(n, nodes[i]) {
				return
			}
		}
		if 2*names.same >= names.all {
			all = append(all, m.locationOf(f, d, p, nodes, names))
		}
	}

	ast.Inspect(d.node, func(n ast.Node) bool {
		if p.kind == "expression" {
			if e, ok := n.(ast.Expr); ok {
				try([]ast.Node{e})
			}
			return true
		}
		list := listOf(n, p.kind)
		for i := 0; i+len(p.is.nodes) <= len(list); i++ {
			try(list[i : i+len(p.is.nodes)])
		}
		return true
	})
	return all
}

func (m *Module) locationOf(f *file, d decl, p pair, nodes []ast.Node, names names) location {
	text, err := names.rename(p.becomes)
	from := nodes[0].Pos()
	to := nodes[len(nodes)-1].End()
	e := edit{m.set.File(from).Offset(from), m.set.File(to).Offset(to), text}
	switch {
	case p.kind == "expression" && precedence(p.becomes.nodes[0]) < precedence(nodes[0]):
		e.text = "(" + e.text + ")"
	case p.kind == "elements" && text == "":
		rest := string(f.text[e.to:])
		afterComma := strings.TrimPrefix(strings.TrimLeft(rest, " \t\n"), ",")
		e.to += len(rest) - len(afterComma)
	}
	return location{f, d, e, names, err}
}

func listOf(n ast.Node, kind string) []ast.Node {
	switch n := n.(type) {
	case *ast.CompositeLit:
		if kind == "elements" {
			return nodes(n.Elts)
		}
	case *ast.BlockStmt:
		if kind != "elements" {
			return nodes(n.List)
		}
	case *ast.CaseClause:
		if kind == "statements" {
			return nodes(n.Body)
		}
	case *ast.CommClause:
		if kind == "statements" {
			return nodes(n.Body)
		}
	}
	return nil
}

func precedence(n ast.Node) int {
	if b, ok := n.(*ast.BinaryExpr); ok {
		return b.Op.Precedence()
	}
	return token.HighestPrec + 1
}
