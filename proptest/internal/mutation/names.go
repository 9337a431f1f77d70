package mutation

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"reflect"
	"strings"
)

// names maps the names in a mutant's code to the names at one location of the source.
type names struct {
	imports   map[string]bool
	all, same int               // how many names were compared, and how many were unchanged (ignoring case)
	now       map[string]string // the source's name for each of the mutant's; keys of fields and methods begin with "."
}

// ambiguous marks a name of the mutant that matches different names of the source.
const ambiguous = " "

// note records that a name of the mutant stands for sourceName. role is "." for a field or method, which is mapped apart from a
// variable of the same name. comparedName decides whether the name is unchanged: for Hold that has become shard.Hold, it is
// "Hold".
func (m *names) note(role, mutantName, sourceName, comparedName string) {
	m.all++
	if strings.EqualFold(mutantName, comparedName) {
		m.same++
	}
	if before, ok := m.now[role+mutantName]; ok && before != sourceName {
		sourceName = ambiguous
	}
	if m.now == nil {
		m.now = map[string]string{}
	}
	m.now[role+mutantName] = sourceName
}

func (m *names) matches(code, src ast.Node) bool {
	code, src = withoutParens(code), withoutParens(src)
	switch c := code.(type) {
	case *ast.Ident:
		return m.ident("", c, src)
	case *ast.SelectorExpr:
		if y, ok := src.(*ast.Ident); ok { // the mutant has pkg.Name, and the source only Name: the code has moved into pkg
			x, ok := c.X.(*ast.Ident)
			if !ok || !c.Sel.IsExported() || !y.IsExported() {
				return false
			}
			m.note("", x.Name+"."+c.Sel.Name, y.Name, x.Name+"."+y.Name)
			return true
		}
		s, ok := src.(*ast.SelectorExpr)
		return ok && m.matches(c.X, s.X) && m.ident(".", c.Sel, s.Sel)
	case *ast.KeyValueExpr:
		s, ok := src.(*ast.KeyValueExpr)
		if !ok {
			return false
		}
		if key, ok := c.Key.(*ast.Ident); ok {
			return m.ident(".", key, s.Key) && m.matches(c.Value, s.Value)
		}
	}
	return reflect.TypeOf(code) == reflect.TypeOf(src) && m.fields(reflect.ValueOf(code).Elem(), reflect.ValueOf(src).Elem())
}

func withoutParens(n ast.Node) ast.Node {
	for {
		p, ok := n.(*ast.ParenExpr)
		if !ok {
			return n
		}
		n = p.X
	}
}

// ident matches a name with one of the source, which may be qualified by a package. Predeclared identifiers match only themselves.
func (m *names) ident(role string, code *ast.Ident, src ast.Node) bool {
	switch s := src.(type) {
	case *ast.Ident:
		eitherIsPredeclared := predeclared(code.Name) || predeclared(s.Name)
		if role == "" && eitherIsPredeclared {
			return code.Name == s.Name
		}
		m.note(role, code.Name, s.Name, s.Name)
		return true
	case *ast.SelectorExpr:
		pkg, ok := s.X.(*ast.Ident)
		if !ok || !m.imports[pkg.Name] || predeclared(code.Name) {
			return false
		}
		m.note(role, code.Name, pkg.Name+"."+s.Sel.Name, s.Sel.Name)
		return true
	}
	return false
}

func predeclared(name string) bool { return name == "_" || types.Universe.Lookup(name) != nil }

var (
	posType  = reflect.TypeFor[token.Pos]()
	nodeType = reflect.TypeFor[ast.Node]()
)

func (m *names) fields(a, b reflect.Value) bool {
	for i := range a.NumField() {
		if !m.fieldMatches(a.Type().Field(i), a.Field(i), b.Field(i)) {
			return false
		}
	}
	return true
}

func (m *names) fieldMatches(f reflect.StructField, x, y reflect.Value) bool {
	switch {
	case f.Type == posType:
		// Only two positions mean something: the dots in f(x...), and the = of an alias.
		if f.Name == "Ellipsis" || f.Name == "Assign" {
			return (x.Int() > 0) == (y.Int() > 0)
		}
		return true
	case f.Type == reflect.TypeFor[*ast.CommentGroup]():
		return true
	case f.Type.Kind() == reflect.Slice:
		return m.listMatches(x, y)
	case f.Type.Implements(nodeType):
		if x.IsNil() || y.IsNil() {
			return x.IsNil() == y.IsNil()
		}
		return m.matches(x.Interface().(ast.Node), y.Interface().(ast.Node))
	}
	return x.Equal(y)
}

func (m *names) listMatches(x, y reflect.Value) bool {
	if x.Len() != y.Len() {
		return false
	}
	for i := range x.Len() {
		if !m.matches(x.Index(i).Interface().(ast.Node), y.Index(i).Interface().(ast.Node)) {
			return false
		}
	}
	return true
}

// rename returns the mutant's new code with the source's present names.
func (m *names) rename(c *code) (string, error) {
	var edits []edit
	var wrong error

	// put replaces a name by that of the first known key, and reports whether there was one.
	put := func(from, to token.Pos, name string, keys ...string) bool {
		for _, key := range keys {
			now, ok := m.now[key]
			if !ok {
				continue
			}
			if now == ambiguous {
				wrong = fmt.Errorf("%q stands for several names now", name)
			}
			edits = append(edits, edit{c.offset(from), c.offset(to), now})
			return true
		}
		return false
	}

	// A selector is first tried as a qualified name. The key in a literal may be a field or a variable.
	var visit func(n ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && put(n.Pos(), n.End(), n.Sel.Name, x.Name+"."+n.Sel.Name) {
				return false
			}
			ast.Inspect(n.X, visit)
			put(n.Sel.Pos(), n.Sel.End(), n.Sel.Name, "."+n.Sel.Name)
			return false
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.Ident); ok {
				put(key.Pos(), key.End(), key.Name, "."+key.Name, key.Name)
				ast.Inspect(n.Value, visit)
				return false
			}
		case *ast.Ident:
			put(n.Pos(), n.End(), n.Name, n.Name)
		}
		return true
	}
	for _, n := range c.nodes {
		ast.Inspect(n, visit)
	}
	text, err := apply([]byte(c.text), edits)
	if wrong != nil {
		err = wrong
	}
	return string(text), err
}
