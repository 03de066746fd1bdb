// Runs page/tour.js against a minimal document, presses its buttons, and prints the page's state after each press.
const fs = require("fs"), vm = require("vm");

function createElement() {
  const e = {
    children: [], firstChild: {}, parentElement: { classList: { toggle() {} }, dataset: {} }, setAttribute() {},
    replaceChildren(...children) { e.children = children; },
    addEventListener: (type, listener) => { e[type] = listener; },
    append(child) { e.children.push(child); child.remove = () => e.children.splice(e.children.indexOf(child), 1); },
    get lastElementChild() { return e.children.at(-1); },
  };
  return e;
}

const page = {}, played = [];
const document = { ...createElement(), createElement, getElementById: (id) => page[id] ??= createElement() };
document.addEventListener = (type, listener) => { document[type] = listener; };
async function fetch() {
  played.push({ command: `command ${played.length + 1}`, contents: { cache: [`@${played.length + 1}`] } });
  return { ok: true, json: async () => ({ stages: [], of: 3, played: [...played] }) };
}
vm.runInNewContext(fs.readFileSync("page/tour.js", "utf8"), { document, fetch, addEventListener() {} });

(async () => {
  for (const press of process.argv.slice(2)) {
    if (page[press]) page[press].click();
    else document.keydown({ key: press, preventDefault() {} });
    await new Promise(setImmediate);
    const enabled = ["back", "next"].filter((id) => !page[id].disabled);
    console.log(`${press}: ${page.scenes.children.length} shown, ${played.length} played, ${enabled}, cache ${page.cache.children.at(-1).textContent}`);
  }
})();
