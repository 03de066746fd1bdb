// Package stagetest runs golden-file tests through the whole informer pipeline, one step at a time.
//
//	script ──▶ server ──list, watch──▶ reflector ──▶ fifo ─┤step├▶ indexer ──▶ handler ──▶ workqueue ─┤worker├
//
// The reflector runs continuously, as in production. Deltas wait in the FIFO until the script's "step" command,
// and keys wait in the queue until its "worker" command, so a script can inspect the state between two
// stages. Only the "advance" command moves the clock.
//
// A file in testdata has comments, commands and their output:
//
//	# Two changes before the next pop are one entry.
//	server set taskrun/a spec=two
//	----
//	server    MODIFIED n/a u1 @1002
//	reflector taskruns MODIFIED
//	fifo      taskruns n/a: Updated u1 @1002
//
// Each output line starts with the stage that produced it. The output is deterministic, and
// go test ./test/stagetest -rewrite records it. The commands are in commands.go.
package stagetest
