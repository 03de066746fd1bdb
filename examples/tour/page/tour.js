"use strict";

const scenes = document.getElementById("scenes");
const stages = document.getElementById("stages");
const back = document.getElementById("back");
const next = document.getElementById("next");
const progress = document.getElementById("progress");

// element uses textContent, so that stage output is never parsed as HTML.
function element(name, text, className) {
  const e = document.createElement(name);
  e.textContent = text;
  if (className) e.className = className;
  return e;
}

function renderScene(scene) {
  const li = document.createElement("li");
  if (scene.sentences) li.append(element("p", scene.sentences.join(" ")));
  li.append(element("pre", "› " + scene.command, "command"));
  for (const line of scene.said || []) li.append(element("pre", line, line.split(" ")[0]));
  return li;
}

function showStage(names, current) {
  stages.replaceChildren(...names.map((name) => {
    const li = element("li", name);
    if (name === current) li.setAttribute("aria-current", "step");
    return li;
  }));
}

// showContents fills each stage's box, and marks how it differs from the scene before.
function showContents(scene, previous) {
  for (const id of ["server", "reflector", "fifo", "cache", "queue", "workers"]) {
    const now = scene?.contents[id] ?? [], before = previous?.contents[id] ?? [], box = document.getElementById(id);
    box.replaceChildren(
      ...before.filter((line) => !now.includes(line)).map((line) => element("del", line)),
      ...now.map((line) => element(before.includes(line) ? "span" : "ins", line)),
      ...now.length ? [] : [element("i", id === "reflector" ? "not started" : "empty")]);
    box.parentElement.classList.toggle("current", box.parentElement.dataset.stage === scene?.stage);
  }
}

// state is the server's last response. The page shows the first `shown` of its scenes.
let state = { stages: [], of: 0, played: [] }, shown = 0;

// show displays the first count scenes. Going back does not rewind the pipeline: each scene has the contents that the server read after it.
function show(count) {
  shown = count;
  showStage(state.stages, state.played[shown - 1]?.stage);
  showContents(state.played[shown - 1], state.played[shown - 2]);
  while (scenes.children.length > shown) scenes.lastElementChild.remove();
  for (const scene of state.played.slice(scenes.children.length, shown)) scenes.append(renderScene(scene));
  progress.textContent = `scene ${shown} of ${state.of}`;
  back.disabled = shown <= 1;
  next.disabled = shown === state.of;
  next.firstChild.textContent = next.disabled ? "The end " : "Next ";
  // Show the last scene from its start.
  if (shown > 0) scenes.scrollTop = scenes.lastElementChild.offsetTop;
}

// request fetches the played scenes and shows at most `limit` of them, or shows the error.
async function request(path, limit, options) {
  try {
    const response = await fetch(path, options);
    if (!response.ok) throw new Error(await response.text());
    state = await response.json();
    state.played ??= [];
    show(Math.min(limit, state.played.length));
  } catch (error) {
    progress.textContent = `Request failed: ${error.message}`;
  }
}

let busy = false;
async function playNext() {
  if (busy || next.disabled) return;
  if (shown < state.played.length) return show(shown + 1);
  busy = true;
  progress.textContent = "running…";
  await request("next", shown + 1, { method: "POST" });
  busy = false;
}

function goBack() {
  if (!busy && !back.disabled) show(shown - 1);
}

back.addEventListener("click", goBack);
next.addEventListener("click", playNext);
document.addEventListener("keydown", (event) => {
  if (event.repeat || event.altKey || event.metaKey) return; // with a modifier, an arrow key navigates the browser's history
  if (event.key === "Enter" && (event.target === next || event.target === back)) return; // a focused button handles Enter itself
  const action = { Enter: playNext, ArrowRight: playNext, ArrowLeft: goBack }[event.key];
  if (action) {
    event.preventDefault();
    action();
  }
});
addEventListener("load", () => request("scenes", Infinity));
