// Package registryworkspaces lets tasks pass a workspace's files through an OCI registry instead of a PVC. It holds the
// logic that the PipelineRun and TaskRun reconcilers need for this, and does no I/O.
//
// The files take these steps:
//
//  1. A PipelineRun that starts decides which of its volumeClaimTemplates use the registry ([Store]).
//  2. Before it creates a child, it collects the digests that the earlier tasks pushed ([OutputsIn]), and writes them to
//     an annotation of the child ([Assign]).
//  3. The child TaskRun binds an emptyDir for each such workspace ([Bind]). One container of its pod pulls the files, and
//     another pushes the changes. The subpackage transfer builds those containers and reads their reports.
//  4. The TaskRun's status gets the new digests. If an attempt may have changed files and did not push them, the status
//     gets a description of that loss ([Lose]).
//  5. The PipelineRun reads the digests and losses along with the child's results ([WithOutputs], [WithRecord]), and passes
//     them to later tasks. A later task fails if it mounts a path with lost changes ([Missing]).
//
// The annotations' types are in crds/registryworkspaces.go, and internal/files/layers moves the files. The code that
// needs a reconciler's own types, such as the search of the task graph, is in the files named registryworkspaces.go below
// reconcile/pipelinerun and reconcile/taskrun.
package registryworkspaces
