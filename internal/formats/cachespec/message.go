package cachespec

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// The kubelet divides 12 KiB among the termination messages of a pod's containers, and cuts off the end of a longer message. Webhooks
// add containers, so the writer cannot know its limit. A message therefore has lines, with the most important ones first:
//
//	ARCH
//	FLAGS PERCENT SIZE DIGEST        for each cache: what the controller needs to record it
//	RESTORED_BYTES SAVED_BYTES TIME  for each cache
//	WARNING                          for each cache
const (
	podMessageBytes = 12 << 10
	maxMessageBytes = 4 << 10
	archLineBytes   = 8
	firstLineBytes  = 60 // of one cache

	flagHit, flagFull, flagWarning = 1, 2, 4
	digestPrefix                   = "sha256:"
)

// MaxRecorded returns how many caches a pod with this many containers can report well enough to record them.
func MaxRecorded(containers int) int {
	return (podMessageBytes/containers - archLineBytes) / firstLineBytes
}

// EncodeReports returns the termination message of the transfer program.
func EncodeReports(reports []Report) string {
	arch, n := "", len(reports)
	lines := make([]string, 3*n)
	for i, r := range reports {
		flags := 0
		for flag, set := range map[int]bool{flagHit: r.Hit, flagFull: r.Full, flagWarning: r.Warning != ""} {
			if set {
				flags |= flag
			}
		}
		sum, _ := hex.DecodeString(strings.TrimPrefix(r.Digest, digestPrefix)) // the program has computed it
		arch = cmp.Or(arch, r.Arch)
		lines[i] = fmt.Sprintf("%d %d %s %s", flags, r.Percent, strconv.FormatInt(r.Size, 36), cmp.Or(base64.RawStdEncoding.EncodeToString(sum), "-"))
		lines[n+i] = fmt.Sprint(r.RestoredBytes, r.SavedBytes, r.Seconds)
		lines[2*n+i] = strings.ReplaceAll(r.Warning, "\n", "; ")
	}
	message := arch + "\n" + strings.Join(lines, "\n") + "\n"
	return message[:min(len(message), maxMessageBytes)] // of a longer file, the kubelet would keep the end
}

// DecodeReports returns the reports on the first of n caches, as far as the message has them. They have no names. A warning
// that was cut off ends with seeLog.
func DecodeReports(message string, n int, seeLog string) (reports []Report) {
	if strings.HasPrefix(message, "[") { // a pod of release 0.7 or earlier
		if json.Unmarshal([]byte(message), &reports) != nil || len(reports) != n {
			return nil
		}
		return reports
	}
	lines := strings.Split(message, "\n")
	complete := len(lines) - 1
	for i := 1; i <= n && i < complete; i++ {
		r, hasWarning, ok := decodeFirstLine(lines[i])
		if !ok {
			break
		}
		if r.Arch = lines[0]; n+i < complete {
			_, _ = fmt.Sscan(lines[n+i], &r.RestoredBytes, &r.SavedBytes, &r.Seconds) // these are only shown
		}
		if 2*n+i <= complete {
			r.Warning = strings.ToValidUTF8(lines[2*n+i], "")
		}
		if hasWarning && 2*n+i >= complete {
			r.Warn(seeLog)
		}
		reports = append(reports, r)
	}
	return reports
}

func decodeFirstLine(line string) (r Report, hasWarning, ok bool) {
	var flags int
	var size, digest string
	_, err := fmt.Sscan(line, &flags, &r.Percent, &size, &digest)
	if err == nil {
		r.Size, err = strconv.ParseInt(size, 36, 64)
	}
	if sum, err := base64.RawStdEncoding.DecodeString(digest); err == nil && len(sum) > 0 {
		r.Digest = digestPrefix + hex.EncodeToString(sum)
	}
	r.Hit, r.Full = flags&flagHit != 0, flags&flagFull != 0
	return r, flags&flagWarning != 0, err == nil
}
