"use strict";

const scenes = document.getElementById("scenes");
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

function render(state) {
  const played = state.played || [];
  for (const scene of played.slice(scenes.children.length)) scenes.append(renderScene(scene));
  progress.textContent = `scene ${played.length} of ${state.of}`;
  next.disabled = played.length === state.of;
  if (next.disabled) next.textContent = "The end";
  // Scroll to the last scene. The button is sticky, so it is always visible.
  if (played.length > 0) scenes.lastElementChild.scrollIntoView({ block: "end" });
}

// request fetches and renders the played scenes, or shows the error.
async function request(path, options) {
  try {
    const response = await fetch(path, options);
    if (!response.ok) throw new Error(await response.text());
    render(await response.json());
  } catch (error) {
    progress.textContent = `Request failed: ${error.message}`;
  }
}

let busy = false;
async function playNext() {
  if (busy || next.disabled) return;
  busy = true;
  progress.textContent = "running…";
  await request("next", { method: "POST" });
  busy = false;
}

next.addEventListener("click", playNext);
document.addEventListener("keydown", (event) => {
  if (event.target === next || event.repeat) return; // the button handles its own keys
  if (event.key === "Enter" || event.key === "ArrowRight") {
    event.preventDefault();
    playNext();
  }
});
request("scenes");
