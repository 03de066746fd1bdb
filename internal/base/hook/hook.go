// Package hook combines two optional callbacks into one, for the Then methods of the stages'
// Trace types. The result calls f and then g. If one is nil, the other is returned as is, so
// a stage can still skip work when a hook is nil.
package hook

// Zero combines two hooks that take no arguments.
func Zero(f, g func()) func() {
	if f == nil {
		return g
	}
	if g == nil {
		return f
	}
	return func() { f(); g() }
}

// One combines two hooks that take one argument.
func One[A any](f, g func(A)) func(A) {
	if f == nil {
		return g
	}
	if g == nil {
		return f
	}
	return func(a A) { f(a); g(a) }
}

// Two combines two hooks that take two arguments.
func Two[A, B any](f, g func(A, B)) func(A, B) {
	if f == nil {
		return g
	}
	if g == nil {
		return f
	}
	return func(a A, b B) { f(a, b); g(a, b) }
}

// Three combines two hooks that take three arguments.
func Three[A, B, C any](f, g func(A, B, C)) func(A, B, C) {
	if f == nil {
		return g
	}
	if g == nil {
		return f
	}
	return func(a A, b B, c C) { f(a, b, c); g(a, b, c) }
}
