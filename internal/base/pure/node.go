package pure

// NodeMissing is the state of a node whose Node has been deleted. It completes the sentence `node "NAME" …`.
const NodeMissing = "does not exist"
