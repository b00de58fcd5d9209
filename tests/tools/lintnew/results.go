package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

// errorName matches the names of variables that hold an error, such as err, errRead, s.err and closeErr.
var errorName = regexp.MustCompile(`(^|\.)err([A-Z0-9]\w*)?$|Err$`)

// partial matches the calls of the standard library whose result is documented as valid beside an error: a count of
// bytes, which must be named n, and the text that was read up to the error.
var partial = regexp.MustCompile(
	`^n = .*\.(Read|Write|Copy)(At|Full|String|N)?$|\.(ReadBytes|ReadString|Output|CombinedOutput)$`)

// excuse matches the comment before a call whose result is used although it may have failed. It must give a reason.
var excuse = regexp.MustCompile(`(?m)^Valid with an error: \S`)

// excusedLines returns the numbers of the lines that directly follow an excuse.
func excusedLines(tree *ast.File, positions *token.FileSet) map[int]bool {
	lines := make(map[int]bool)
	for _, comment := range tree.Comments {
		if excuse.MatchString(comment.Text()) {
			lines[positions.Position(comment.End()).Line+1] = true
		}
	}
	return lines
}

// A callResult names the variables that receive the results of one call.
type callResult struct {
	values []string
	err    string
}

// useBeforeCheck returns the first use of a result of an assignment that comes before the check of its error, or nil.
// The ancestors of the assignment begin with the file.
//
// The statement that first reads the error may also pass a result on or compare it, as these do:
//
//	return n > 0, err
//	if got != want || err != nil {
//
// It may not look into the result or call a function with it, as "return user.Name, err" does.
func useBeforeCheck(assign *ast.AssignStmt, ancestors []ast.Node) ast.Node {
	r, ok := resultOf(assign)
	if !ok {
		return nil
	}
	for _, later := range following(assign, ancestors) {
		for _, step := range steps(later) {
			check := firstRead(step, r.err)
			if check != nil {
				return r.useBeside(check, step)
			}
			if use := firstRead(step, r.values...); use != nil {
				return use
			}
		}
	}
	return nil
}

// resultOf reports whether an assignment takes values and an error from a call, and returns their variables.
func resultOf(assign *ast.AssignStmt) (callResult, bool) {
	call, isCall := assign.Rhs[0].(*ast.CallExpr)
	if !isCall || len(assign.Rhs) > 1 {
		return callResult{}, false
	}
	var names []string
	for _, variable := range assign.Lhs {
		names = append(names, types.ExprString(variable))
	}
	if partial.MatchString(names[0] + " = " + types.ExprString(call.Fun)) {
		return callResult{}, false
	}
	last := len(names) - 1
	return callResult{values: names[:last], err: names[last]}, errorName.MatchString(names[last])
}

// following returns the code that runs after an assignment while its variables exist, up to the next jump.
func following(assign *ast.AssignStmt, ancestors []ast.Node) (later []ast.Node) {
	var inner ast.Node = assign
	for _, outer := range slices.Backward(ancestors) {
		for _, node := range after(inner, outer) {
			later = append(later, node)
			switch node.(type) {
			case *ast.ReturnStmt, *ast.BranchStmt:
				return later
			}
		}
		if _, isFunction := outer.(*ast.FuncLit); isFunction || assign.Tok == token.DEFINE {
			return later
		}
		inner = outer
	}
	return later
}

// after returns the parts of a node that run after one of its children. Other branches are not among them.
func after(child, parent ast.Node) []ast.Node {
	switch child.(type) {
	case *ast.CaseClause, *ast.CommClause, *ast.BlockStmt, *ast.FuncDecl:
		return nil
	}
	all := children(parent)
	return all[slices.Index(all, child)+1:]
}

func children(parent ast.Node) (all []ast.Node) {
	ast.Inspect(parent, func(n ast.Node) bool {
		if n != nil && n != parent {
			all = append(all, n)
		}
		return n == parent
	})
	return all
}

// steps returns the conditions and simple statements in a node, in the order of the source.
func steps(node ast.Node) (all []ast.Node) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n.(type) {
		case ast.Expr, *ast.AssignStmt, *ast.ReturnStmt:
			all = append(all, n)
			return false
		}
		return true
	})
	return all
}

// firstRead returns the first expression in a node that reads one of some variables, or nil.
func firstRead(node ast.Node, variables ...string) (found ast.Node) {
	ast.PreorderStack(node, nil, func(n ast.Node, ancestors []ast.Node) bool {
		if found == nil && isVariable(n, variables) && (n == node || isRead(n, ancestors[len(ancestors)-1])) {
			found = n
		}
		return found == nil
	})
	return found
}

func isVariable(node ast.Node, variables []string) bool {
	switch n := node.(type) {
	case *ast.Ident, *ast.SelectorExpr, *ast.IndexExpr, *ast.StarExpr:
		return slices.Contains(variables, types.ExprString(n.(ast.Expr)))
	}
	return false
}

// isRead reports whether a name is read. It is not if it is assigned, declared, or the name of a field.
func isRead(name, parent ast.Node) bool {
	switch p := parent.(type) {
	case *ast.AssignStmt:
		return name.Pos() > p.TokPos || p.Tok != token.ASSIGN && p.Tok != token.DEFINE
	case *ast.SelectorExpr:
		return name == p.X
	case *ast.KeyValueExpr:
		return name == p.Value
	case *ast.Field:
		return false
	}
	return true
}

// useBeside returns an expression that depends on a valid result, in the step that checks the error, or nil.
func (r callResult) useBeside(check, step ast.Node) (found ast.Node) {
	ast.Inspect(step, func(n ast.Node) bool {
		if found == nil && n != nil && r.needsValue(n) && !isGuarded(n, check, step) {
			found = n
		}
		return found == nil
	})
	return found
}

// needsValue reports whether an expression looks into a result, or gives it to a function that lacks the error.
func (r callResult) needsValue(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.SelectorExpr:
		return isVariable(n.X, r.values)
	case *ast.IndexExpr:
		return isVariable(n.X, r.values)
	case *ast.SliceExpr:
		return isVariable(n.X, r.values)
	case *ast.StarExpr:
		return isVariable(n.X, r.values)
	case *ast.CallExpr:
		isBuiltin := types.Universe.Lookup(types.ExprString(n.Fun)) != nil // such as len and string
		return !isBuiltin && firstRead(n, r.err) == nil && firstRead(n, r.values...) != nil
	}
	return false
}

// isGuarded reports whether a use comes after the check in a chain of && and ||, or in a function literal.
func isGuarded(use, check, step ast.Node) bool {
	for n := range ast.Preorder(step) {
		operation, isBinary := n.(*ast.BinaryExpr)
		_, isFunction := n.(*ast.FuncLit)
		isChain := isBinary && (operation.Op == token.LAND || operation.Op == token.LOR)
		if (isChain || isFunction) && n.Pos() <= check.Pos() && check.Pos() < use.Pos() && use.End() <= n.End() {
			return true
		}
	}
	return false
}
