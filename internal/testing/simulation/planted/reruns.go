package planted

// ofReruns are faults in reruns.
func ofReruns() []Fault {
	return []Fault{
		{
			Name: "matrix-not-reused", Says: "a rerun repeats succeeded matrix combinations", Caught: "I19",
			In: "reconcile/pipelinerun", Plans: quiet("rerun"),
			Old: `|| t.reused != nil {`, New: `|| t.reused != nil || t.Matrix != nil && planted("matrix-not-reused") {`,
		},
	}
}
