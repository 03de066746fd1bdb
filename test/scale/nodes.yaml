# Each kwok node has room for a million pods. worker-0 holds the pods of the seeded completed runs.
# It is never Ready, so no other pods are scheduled on it.
apiVersion: v1
kind: Node
metadata: {name: kwok-0, labels: {type: kwok}}
---
apiVersion: v1
kind: Node
metadata: {name: kwok-1, labels: {type: kwok}}
---
apiVersion: v1
kind: Node
metadata: {name: kwok-2, labels: {type: kwok}}
---
apiVersion: v1
kind: Node
metadata: {name: kwok-3, labels: {type: kwok}}
---
apiVersion: v1
kind: Node
metadata: {name: worker-0}
spec: {unschedulable: true}
