"use strict";

const scenes = document.getElementById("scenes");
const stages = document.getElementById("stages");
const livePage = document.querySelector("iframe");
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

// liveHeading is the ID of the live page's section that contains the current stage.
let liveHeading = "resources-title";

// scrollLivePage does not use scrollIntoView, which would also scroll this page.
function scrollLivePage() {
  const heading = livePage.contentDocument.getElementById(liveHeading);
  if (heading) livePage.contentWindow.scrollBy(0, heading.getBoundingClientRect().top);
}

function showStage(names, current) {
  stages.replaceChildren(...names.map((name) => {
    const li = element("li", name);
    if (name === current) li.setAttribute("aria-current", "step");
    return li;
  }));
  liveHeading = names.indexOf(current) <= names.indexOf("Indexer") ? "resources-title" : "queues-title";
  scrollLivePage();
}

function render(state) {
  const played = state.played || [];
  showStage(state.stages, played.at(-1)?.stage);
  for (const scene of played.slice(scenes.children.length)) scenes.append(renderScene(scene));
  progress.textContent = `scene ${played.length} of ${state.of}`;
  next.disabled = played.length === state.of;
  if (next.disabled) next.textContent = "The end";
  // Show the last scene from its start.
  if (played.length > 0) scenes.scrollTop = scenes.lastElementChild.offsetTop;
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
addEventListener("load", () => {
  // The live page's panels grow as data arrives, which moves its sections.
  const live = livePage.contentDocument;
  let heights = "";
  new MutationObserver(() => {
    const before = heights;
    heights = String(["alarms", "controllers", "resources"].map((id) => live.getElementById(id).offsetHeight));
    if (heights !== before) scrollLivePage();
  }).observe(live.body, { childList: true, subtree: true });
  request("scenes");
});
