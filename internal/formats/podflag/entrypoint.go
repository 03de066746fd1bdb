// Package podflag names the flags that the controller passes to Millrace's programs in a pod: the entrypoint, mask and transfer.
// The code that builds a pod and the code that parses the arguments use the same constants. The simulation's kubelet has a parser of its own.
//
// A constant includes its dash, as it appears in a container's arguments. A program defines its flags on a [Set], where each has its help text.
// The controller also reads flags back from the pods of earlier releases, so a flag's spelling must not change.
package podflag

// These flags tell the entrypoint where a step is in its pod, and when the step may start.
const (
	Step            = "-step"
	Steps           = "-steps"
	RunDir          = "-run_dir"
	LinksDir        = "-links_dir"
	Workspace       = "-workspace"
	LastingDir      = "-lasting_dir"
	WaitFile        = "-wait_file" // transfer has it too
	WaitFileContent = "-wait_file_content"
	Lock            = "-lock" // makes a step hold a lock until it exits, so that a trailing container can detect a killed step
)

// These flags describe a step's command and the environment in which it runs.
const (
	Entrypoint     = "-entrypoint"
	ArchWord       = "-arch_word"
	DefaultWords   = "-default_words"
	Script         = "-script"
	ScriptGzip     = "-script_gzip"
	ScriptArtifact = "-script_artifact"
	ScriptFile     = "-script_file"
	Timeout        = "-timeout"
	OnError        = "-on_error"
	Hermetic       = "-hermetic"
	StdoutPath     = "-stdout_path"
	StderrPath     = "-stderr_path"
	OutputGrace    = "-output_grace"
	CgroupDir      = "-cgroup_dir"
	Cache          = "-cache"
	CacheRoot      = "-cache_root"
	Repository     = "-repository"
	CheckWrites    = "-check_writes"
	Mask           = "-mask" // its value is one argument of the program mask
)

// These flags let a step use the results of earlier steps, and skip it if a when expression is false.
const (
	Marker   = "-marker"
	Env      = "-env"
	When     = "-when"
	WhenText = "-when_text"
)

// These flags say which results are reported, and how much room they have.
const (
	Results          = "-results"
	ResultsDir       = "-results_dir"
	StepResults      = "-step_results"
	OptionalResults  = "-optional_results"
	LaterResults     = "-later_results"
	ResultsElsewhere = "-results_elsewhere"
	Artifacts        = "-artifacts"
	TerminationPath  = "-termination_path"
	MaxMessage       = "-max_message"
	Compress         = "-compress"
	OverflowUpTo     = "-overflow_up_to"
	StepResult       = "-step_result" // only for `entrypoint results`
	MaxSize          = "-max_size"    // only for `entrypoint results`
)

// These flags pause a step, at one of Tekton's breakpoints or for `millrace run --debug`.
const (
	DebugDir        = "-debug_dir"
	DebugBeforeStep = "-debug_before_step"
	PauseDir        = "-pause_dir"
)

// These flags name the Secrets of the ServiceAccount, with Tekton's spelling. The program transfer accepts the same list of Secrets.
//
//nolint:gosec // these are the names of flags
const (
	CredsDir        = "-creds_dir"
	CredsSecretsDir = "-creds_secrets_dir"
	BasicGit        = "-basic-git"
	SSHGit          = "-ssh-git"
	BasicDocker     = "-basic-docker"
	DockerConfig    = "-docker-config"
	DockerCfg       = "-docker-cfg"
)

// These flags decide how long a sidecar's container runs. The first three are for a script, and Stay and the rest for `entrypoint sidecar`.
const (
	Exec         = "-exec"
	MinLifetime  = "-min_lifetime"
	Stay         = "-stay"
	StopFile     = "-stop_file"
	StopSignal   = "-stop_signal"
	Control      = "-control"
	PreStop      = "-pre_stop"
	PreStopSleep = "-pre_stop_sleep"
	Grace        = "-grace"
)

// Only a prestarted pod has these flags.
const (
	Await       = "-await"        // makes an init container wait until a TaskRun adopts the pod; transfer has it too
	Chdir       = "-chdir"        // makes `entrypoint await` create and enter the step's working directory
	RequireRoot = "-require_root" // makes `entrypoint mkdir` fail unless its user can create any directory
)
