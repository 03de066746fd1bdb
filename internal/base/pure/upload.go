package pure

import "time"

// TransferTimeout limits an upload or download of millrace run.
const TransferTimeout = time.Hour

// UploadUnfinished is the message of a run that fails because its files never arrived.
const UploadUnfinished = "the upload of this run's files did not complete; use millrace run to upload them again"

// UploadTimeLeft returns how much longer a run waits for its upload. The margin covers the start of the transfer.
func UploadTimeLeft(created, now time.Time) time.Duration {
	return created.Add(TransferTimeout + 5*time.Minute).Sub(now)
}
