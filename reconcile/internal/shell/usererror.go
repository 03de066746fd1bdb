package shell

// UserError marks a message as Tekton does. Tools use the prefix to tell a mistake in a
// run from a fault of the platform.
func UserError(message string) string { return "[User error] " + message }
