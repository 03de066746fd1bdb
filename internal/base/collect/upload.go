package pure

import "time"

// TransferTimeout limits how long the command `millrace run` may take to upload or download files.
const TransferTimeout = time.Hour

// UploadUnfinished is the message of a run that fails because its files never arrived.
const UploadUnfinished = "the upload of this run's files did not complete; use millrace run to upload them again"

// UploadTimeLeft returns how much longer a run waits for its files to be uploaded. It allows five extra minutes for the transfer to start.
func UploadTimeLeft(created, now time.Time) time.Duration {
	return created.Add(TransferTimeout + 5*time.Minute).Sub(now)
}
