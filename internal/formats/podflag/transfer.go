package podflag

// These flags tell the program transfer where its volumes are, and how to reach the registry.
const (
	TransferDir            = "-dir"
	TransferRepository     = "-repository"
	TransferPlainHTTP      = "-plain_http"
	TransferCACertificates = "-ca_certificates"
	TransferMaxSilence     = "-max_silence"
)

// These flags are for `transfer pull` and `transfer push`, which move registry workspaces.
const (
	TransferWorkspace      = "-workspace"
	TransferAuthor         = "-author"
	TransferSidecars       = "-sidecars"
	TransferStepMount      = "-step_mount"
	TransferExclude        = "-exclude"
	TransferIdentical      = "-identical"
	TransferAllowConflicts = "-allow_conflicts"
	TransferIgnoreOwners   = "-ignore_owners"
	TransferFSGroup        = "-fs_group"
	TransferOnRootMismatch = "-on_root_mismatch"
)

// These flags are for `transfer restore` and `transfer save`, which move build caches.
const (
	TransferCaches    = "-caches" // the first argument of both containers, where the controller reads it back
	TransferSource    = "-source"
	TransferMask      = "-mask" // its value is one word of the command that runs `mask scan`
	TransferTimeLimit = "-time_limit"
	TransferRetry     = "-retry"
	TransferEarly     = "-early"
)

// TransferFlagsVariable names an environment variable with more flags for transfer, as a JSON list. It carries [TransferMask], whose values
// can be secrets. Every user of a node can read a process's arguments, but not its environment.
const TransferFlagsVariable = "MILLRACE_TRANSFER_FLAGS"
