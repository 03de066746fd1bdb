package local

import (
	"io"
	"os"

	"k8s.io/client-go/rest"
)

// Config holds a session's connection and streams.
type Config struct {
	REST      *rest.Config
	API       rest.Interface // a client for the core API group
	Namespace string
	// KubectlFlags holds the --kubeconfig and --context flags to add to the kubectl commands that are suggested to the user.
	KubectlFlags string

	Stdin          *os.File // must be a terminal if --debug is set
	Stdout, Stderr io.Writer
	ProgressBar    bool // whether to draw a progress bar, which requires Stderr to be a terminal
	// ShowProgress, if set, receives each state of the progress bar instead of Stderr. An empty line removes the bar.
	ShowProgress func(line string)
}
