package mutation

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
)

// kind is a kind of code fragment. Go's parser needs a whole file, to which before and after complete the fragment.
type kind struct {
	name, before, after string
	list                func(*ast.File) []ast.Node
}

// kinds are tried in this order, because a single expression is also a statement.
var kinds = []kind{
	{"expression", "package p\nvar _ = ", "\n", func(f *ast.File) []ast.Node {
		return nodes(f.Decls[0].(*ast.GenDecl).Specs[0].(*ast.ValueSpec).Values)
	}},
	{"statements", "package p\nfunc _() {\n", "\n}\n", func(f *ast.File) []ast.Node {
		return nodes(f.Decls[0].(*ast.FuncDecl).Body.List)
	}},
	{"cases", "package p\nfunc _() {\nswitch {\n", "\n}\n}\n", func(f *ast.File) []ast.Node {
		return nodes(f.Decls[0].(*ast.FuncDecl).Body.List[0].(*ast.SwitchStmt).Body.List)
	}},
	{"elements", "package p\nvar _ = T{\n", "}\n", func(f *ast.File) []ast.Node {
		return nodes(f.Decls[0].(*ast.GenDecl).Specs[0].(*ast.ValueSpec).Values[0].(*ast.CompositeLit).Elts)
	}},
}

func nodes[N ast.Node](list []N) []ast.Node {
	all := make([]ast.Node, len(list))
	for i, n := range list {
		all[i] = n
	}
	return all
}

type code struct {
	text  string
	nodes []ast.Node
	base  int // the token.Pos of the text's first byte
}

func (c *code) offset(p token.Pos) int { return int(p) - c.base }

func (k kind) parse(text string) (*code, error) {
	text = strings.TrimSpace(text)
	after := k.after
	if k.name == "elements" && text != "" {
		text = strings.TrimSuffix(text, ",")
		after = ",\n" + after
	}
	set := token.NewFileSet()
	f, err := parser.ParseFile(set, "", k.before+text+after, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	if len(f.Decls) != 1 {
		return nil, fmt.Errorf("%q is more than code", text)
	}
	c := &code{text: text, nodes: k.list(f), base: set.File(f.Pos()).Base() + len(k.before)}
	if k.name == "expression" && len(c.nodes) != 1 {
		return nil, fmt.Errorf("%q is more than one expression", text)
	}
	return c, nil
}

// parse returns a pair for each kind that both the old and the new code can be parsed as.
func (b Mutant) parse() (all []pair, err error) {
	for _, k := range kinds {
		is, e := k.parse(b.Code)
		if e != nil || len(is.nodes) == 0 {
			continue
		}
		becomes, e := k.parse(b.Becomes)
		if e != nil {
			err = e
			continue
		}
		all = append(all, pair{k.name, is, becomes})
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%q and %q are not the same kind of code (%v)", b.Code, b.Becomes, err)
	}
	return all, nil
}

// pair is a mutant's old code (is) and new code (becomes), parsed as one kind.
type pair struct {
	kind        string
	is, becomes *code
}
