package kubetext

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// OutOfResource returns the resource that a pod's status.reason, such as OutOfcpu, names. The kubelet rejects a pod so if its node has no room.
func OutOfResource(reason string) (corev1.ResourceName, bool) {
	name, ok := strings.CutPrefix(reason, "OutOf")
	return corev1.ResourceName(name), ok
}

// BlamesEphemeralStorage reports whether an eviction's message names ephemeral storage: a limit of the pod or of a container, or the node's disk.
func BlamesEphemeralStorage(message string) bool { return strings.Contains(message, "ephemeral") }

// ExceedsPodStorageLimit reports whether an eviction's message blames an emptyDir's size limit, or the whole pod's limit of ephemeral storage.
// It is false for one container's limit and for the node's disk.
func ExceedsPodStorageLimit(message string) bool {
	return containsAny(message, "Usage of EmptyDir volume", "Pod ephemeral local storage usage")
}

// IsRuntimeTimeout reports whether a waiting container's message says that the container runtime did not answer in time.
func IsRuntimeTimeout(message string) bool {
	return strings.Contains(message, "context deadline exceeded")
}

// AwaitsKubeletCache reports whether a waiting container's message says that the kubelet has not fetched a Secret or ConfigMap yet. That passes.
func AwaitsKubeletCache(message string) bool { return strings.Contains(message, "failed to sync") }

var missingSecret = regexp.MustCompile(`\bsecrets? "([a-z0-9.-]+)" not found`)

// MissingSecret returns the name of the Secret that the kubelet could not find for a variable or a volume.
func MissingSecret(message string) (name string, ok bool) {
	match := missingSecret.FindStringSubmatch(message)
	if match == nil {
		return "", false
	}
	return match[1], true
}

// IsMemoryLimitTooLow reports whether a [SandboxError] says that the pod's memory limit is below CRI-O's minimum.
func IsMemoryLimitTooLow(message string) bool {
	return strings.Contains(message, "too low; should be at least")
}

// LacksUserNamespaces reports whether a [SandboxError] says that the runtime cannot run a pod with hostUsers: false. The phrase must end the
// message, because the kubelet appends an error if it could not ask the runtime.
func LacksUserNamespaces(message string) bool {
	return strings.HasSuffix(message, "does not support user namespaces")
}

// BlamesImageVolume reports whether a runtime's message blames the image volume at mountPath. The waiting reason does not show that, because
// CRI-O and Docker also report a container's own mistakes, such as a mount over a file, as CreateContainerError.
func BlamesImageVolume(message, mountPath string) bool {
	return containsAny(message,
		strings.TrimPrefix(mountPath, "/"), // Docker, runc and crun name the mount point, or a program below it
		"ImageVolumeMountFailed",           // the CRI's name for the error
		"failed to mount image volume",     // containerd 2.1 and later
		`failed to mkdir "":`,              // earlier versions of containerd, which see a mount without a source
		"mount.HostPath is empty",          // CRI-O before 1.31, for the same reason
		"mount image: ",                    // CRI-O 1.31 and 1.32
	)
}

// IsExecTargetGone reports whether an exec failed because the container has exited, according to the kubelet or the API server.
func IsExecTargetGone(err error) bool {
	return errorContains(err, "container not found", "in a completed pod")
}

const containerRemoved = "unable to retrieve container logs for "

// IsRemovedLogLine reports whether a line is what the kubelet sends, with the status 200, in place of the log of a container that is gone.
// Use it only on a log with timestamps, in which no line of the container can start in the same way.
func IsRemovedLogLine(line string) bool { return strings.HasPrefix(line, containerRemoved) }

var missingLog = regexp.MustCompile(`^(` + containerRemoved + `\S+|failed to try resolving symlinks in path "/.*)\n?$`)

// IsMissingLog reports whether a whole response is what the kubelet sends, with the status 200, if the container or its log file is gone.
func IsMissingLog(response []byte) bool { return missingLog.Match(response) }
