package pure

// NodeMissing describes a node whose Node object has been deleted. It completes the sentence `node "NAME" …`.
const NodeMissing = "does not exist"
