package podflag

// These flags tell the program mask where the secrets are, both as a log filter and for `mask scan`.
const (
	MaskValue     = "-value"
	MaskVariables = "-variables"
	MaskPublic    = "-public"
)

// These flags configure the log filter. The entrypoint starts it, and gets each of its arguments as a value of [Mask].
const (
	MaskLast     = "-last"
	MaskAlone    = "-alone"
	MaskExplain  = "-explain"
	MaskAll      = "-all"
	MaskMessage  = "-message"
	MaskSearch   = "-search" // makes the filter report where its step has left secrets
	MaskAllFiles = "-all_files"
	MaskShared   = "-shared"
	MaskEarlier  = "-earlier"
)

// These flags configure `mask scan`, which checks a cache before it is saved. The program transfer starts it; see [TransferMask].
const (
	MaskState      = "-state"
	MaskOnlyNamed  = "-only_named"
	MaskIncomplete = "-incomplete"
)
