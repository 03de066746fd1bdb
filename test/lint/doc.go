// Package lint tests the repository rules that golangci-lint cannot check: which packages may
// import which, and that the docs match the code.
package lint
