// Entrypoint wraps the command of every step. Kubernetes starts all containers of a pod at once,
// so the entrypoint runs the commands in order and reports each outcome to the controller.
//
//	container step-build                        container step-test
//	┌────────────────────────────┐              ┌────────────────────────────┐
//	│ entrypoint ──starts──▶ go  │              │ entrypoint      (waits)    │
//	└─────┼──────────────────────┘              └─────▲──────────────────────┘
//	      │ writes /tekton/run/0/out ───inotify───────┘
//	      │ writes /tekton/steps/step-build/exitCode
//	      ▼
//	/tekton/termination ──kubelet──▶ pod status ──watch──▶ controller
//
// It communicates only through files in the pod's volumes. The flags, files and termination message
// follow Tekton's formats, but -step replaces the flags for the usual paths. Step N writes its
// post file, /tekton/run/N/out, when it finishes. Start reading at [stepRunner], which lists the parts, and [stepRunner.run].
//
// # Protocol
//
//  1. A command starts once every -wait_file exists and every container in -steps has started.
//     The entrypoint waits with inotify, or polls every 50 ms if inotify is unavailable.
//  2. If `<wait_file>.err` appears instead, the step reports Skipped, writes its post file with .err added,
//     and exits with 1. With -debug_dir, a failed step pauses, and later steps still run.
//  3. The exit code is the command's, 255 if a signal killed it, 1 if it cannot start, or 2 for
//     invalid flags.
//  4. With -on_error continue, a failed command's exit code is recorded, the container exits with 0
//     and the next step runs. A command that cannot start still fails the step.
//  5. -timeout counts from the start of the command. On expiry the process group is killed, and the
//     step reports TimeoutExceeded and exits with 1. Other processes die with the container.
//  6. Signals are forwarded to the process group and reported as Signalled, which distinguishes an
//     evicted step from a successful one. A terminating signal during the wait reports Skipped.
//  7. As PID 1, the entrypoint reaps orphans without mistaking them for the command.
//  8. Only declared results are reported, and only if they differ from an earlier step's report.
//     Anything but a regular file or a symlink into a -workspace fails the step. Values are exact,
//     including a trailing newline, except that invalid UTF-8 becomes U+FFFD.
//  9. The termination message is limited to -max_message bytes (default 4096). Oversized results fail
//     the step, even with -on_error continue, and are named, never truncated. The kubelet keeps only
//     12 KiB per pod, so a pod with more than three containers needs a lower limit. If another step will run,
//     a task result that does not fit is left for it instead, if the result has at most 4096 bytes or is in -later_results.
//     The entry Outdated names the results for which an earlier step's report is then no longer valid.
//  10. A command may write declared results to the termination message, but no internal entries.
//  11. The command runs at the path of the container's working directory, which is recreated if an
//     earlier step deleted it. `entrypoint mkdir` creates such directories, writable by every user.
//  12. The post file is written after the message and the exit code. If it cannot be written, the
//     step reports NextStepNotTold and the controller stops the pod.
//  13. -when is evaluated after the wait. If it is false, the step reports Skipped and exits with 0,
//     and the next step runs.
//  14. Results of earlier steps replace the references that carry -marker, in the command, -when and
//     each -env, without recursion. A reference to an unwritten result stays as text, without the
//     marker. A result of the wrong type fails the step.
//  15. With -stay, a native sidecar's script that succeeds keeps the container alive until a signal
//     arrives. After a failure, the restarted container runs the script again. -min_lifetime
//     instead delays any exit, so that the kubelet sees the sidecar running.
//  16. Credentials are written to /tekton/creds and a writable HOME before any step runs. New files
//     are readable only by the step's user. Their contents never reach the log or the termination message.
//  17. -compress compresses a message that would not fit. Alternatively, `entrypoint results` prints
//     all results after the last step, or only the size of a result that exceeds -max_size.
//     With -overflow_up_to, a message that still does not fit goes to the log.
//  18. `entrypoint sidecar` runs a sidecar's command and stops it after the last step. It then exits
//     with 0 and reports the command's exit code in the termination message. With -control, another
//     container decides when to stop and kill the command, and a lock shows whether it can still run.
//  19. `entrypoint await FILE N` runs step N of a prestarted pod. Until FILE has content, it only
//     handles signals. FILE holds a JSON array whose element N may have "env" and "args". Both are
//     final and never expanded; a number in "args" selects one of the container's own arguments.
//     With -chdir after N, the step then creates and enters that directory, before any step's command runs.
//  20. With -pause_dir, a failure that -on_error does not ignore pauses the step. It then succeeds if
//     the file resume appears there, and keeps its failure if resume.err does.
//  21. With -lock, the entrypoint holds an flock on the step's started file until it exits. The container
//     that pushes a stopped pod's workspaces can then tell a killed step from one that still runs.
//  22. With -mask, all output of a step or sidecar passes through the program mask next to this one. If that program is
//     killed, it is restarted. If it cannot run, the output is discarded. The values of -mask are in no command line while the command runs.
//     If the step's results may contain a secret, StartedAt has a decimal comma. Secrets then has their marks, if the message has room.
//     Results with a secret pass through a log only in encrypted form. Files says where the step has left secrets in shared volumes.
//  23. The container's peak memory, CPU time and throttled time are reported as Usage, if the message has room for them.
//  24. With -check_writes, the last step reports as Writes whether anything in a directory has changed since the steps
//     could start. It does so even if it is skipped, but only after every earlier step has finished.
//
// # Concurrency
//
// The main goroutine handles signals and the timeout. Other goroutines read inotify until the
// command starts, block in wait4 and sample the memory while it runs, and copy -stdout_path and -stderr_path.
//
// # Size
//
// Every step loads this binary, so it stays at about 3.5 MB and links only the standard library, without
// net or os/exec. It is built without inlining and with little padding between functions, because it spends its time in system calls.
// Dropping encoding/json would make it smaller, but would need a custom parser for untrusted input.
package main
