// Prints the first line of the live page's QUEUE box for the snapshot in the argument.
const source = require("fs").readFileSync("../../internal/controller/inspect/page/pipeline.js", "utf8");
const browser = new Proxy(() => {}, { get: (_, key) => key === Symbol.toPrimitive ? () => "" : browser, set: () => true, apply: () => browser });
function Inert() { return browser; }
const globals = { document: browser, location: browser, addEventListener: browser, EventSource: Inert, ResizeObserver: Inert, URLSearchParams };
require("vm").runInNewContext(source, globals);
console.log(globals.controllerView(JSON.parse(process.argv[2]).controllers[0]).boxes.find((box) => box.title === "QUEUE").lines[0][0]);
