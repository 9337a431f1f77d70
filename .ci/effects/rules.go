package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

type finding struct {
	statement ast.Node
	advice    string
}

const (
	effectInCondition = "move this effect out of the condition"
	unrelatedValues   = "assign each value in a statement of its own"
)

func check(file *ast.File) []finding {
	var findings []finding
	// A header may assign two unrelated values, as in `if got, want := f(), 3; got != want`. Inspect visits a header before the
	// statements in it.
	inHeader := map[ast.Stmt]bool{}
	checkCondition := func(init ast.Stmt) {
		inHeader[init] = true
		if hasEffect(init) {
			findings = append(findings, finding{init, effectInCondition})
		}
	}

	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.IfStmt:
			checkCondition(node.Init)
		case *ast.SwitchStmt:
			checkCondition(node.Init)
		case *ast.TypeSwitchStmt:
			checkCondition(node.Init)
		case *ast.ForStmt:
			inHeader[node.Init] = true
			inHeader[node.Post] = true
		case *ast.AssignStmt:
			tooMany := len(node.Rhs) > 2
			unrelated := len(node.Rhs) == 2 && !inHeader[node] && !isPair(node)
			if tooMany || unrelated {
				findings = append(findings, finding{node, unrelatedValues})
			}
		}
		return true
	})
	return findings
}

func hasEffect(init ast.Stmt) bool {
	if init == nil {
		return false
	}
	assignment, ok := init.(*ast.AssignStmt)
	if !ok {
		return true // a call, an increment or a send
	}
	if assignment.Tok == token.DEFINE {
		return false
	}
	return slices.ContainsFunc(assignment.Lhs, func(target ast.Expr) bool {
		name := lastName(target)
		isError := name == "err" || strings.HasSuffix(name, "Err")
		return !isError && name != "_"
	})
}

// isPair reports whether the two values of an assignment belong together.
func isPair(assignment *ast.AssignStmt) bool {
	first, second := assignment.Rhs[0], assignment.Rhs[1]
	// An exchange, such as `a, b = b, a+b`, could not be split without a third variable.
	isExchange := assignment.Tok == token.ASSIGN && mentions(second, assignment.Lhs[0]) && mentions(first, assignment.Lhs[1])
	haveOneSource := source(first) != "" && source(first) == source(second)
	return isExchange || haveOneSource
}

// source returns what a value is taken from: p for `p.X`, s for `s[:i]` or `s[i]`, len for `len(a)`, and otherwise "".
func source(value ast.Expr) string {
	switch value := value.(type) {
	case *ast.SelectorExpr:
		return types.ExprString(value.X)
	case *ast.IndexExpr:
		return types.ExprString(value.X)
	case *ast.SliceExpr:
		return types.ExprString(value.X)
	case *ast.CallExpr:
		if lastName(value.Fun) == "make" || lastName(value.Fun) == "new" {
			return "" // two allocations have nothing in common
		}
		return types.ExprString(value.Fun)
	}
	return ""
}

func mentions(value, target ast.Expr) bool {
	wanted := types.ExprString(target)
	for node := range ast.Preorder(value) {
		if expr, ok := node.(ast.Expr); ok && types.ExprString(expr) == wanted {
			return true
		}
	}
	return false
}

func lastName(expr ast.Expr) string {
	switch expr := expr.(type) {
	case *ast.Ident:
		return expr.Name
	case *ast.SelectorExpr:
		return expr.Sel.Name
	}
	return ""
}
