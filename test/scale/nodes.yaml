# Of kwok's nodes each takes a million pods. On worker-0 are the pods of runs that have
# ended: it is never ready, and gets no others.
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
