package variables

// Pending stands for a result or status of a task that is still running, in a TaskRun that is
// predicted for prestart. It is plain text, so substitution leaves it unchanged. A user who writes
// the same text can at most keep a task from being prestarted.
const Pending = "millrace-pending-value"
