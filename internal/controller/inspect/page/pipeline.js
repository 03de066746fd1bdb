"use strict";
// This script renders the stream of snapshots. Untrusted strings, such as keys and errors,
// are inserted only as text, never as markup.

const $ = (id) => document.getElementById(id);
const SVG = "http://www.w3.org/2000/svg";
// before is the previous snapshot. hack/pictures waits until it is set.
let before = null, snapshot = null, paused = false, selectedKey = null, streamErrors = 0;

// --- formatting ----------------------------------------------------------

const formatCount = (n) => n >= 1e6 ? (n / 1e6).toFixed(1) + " M" : n >= 1e4 ? (n / 1e3).toFixed(1) + " k" : String(n);
const formatBytes = (n) => n >= 1 << 20 ? (n / (1 << 20)).toFixed(1) + " MiB" : n >= 1024 ? (n / 1024).toFixed(n < 10240 ? 1 : 0) + " KiB" : n + " B";
// abbreviate shortens a formatted count: 50k.
const abbreviate = (text) => text.replace(/(\d\d)\.\d/, "$1").replace(" ", "");
const formatRate = (n) => (n === null ? "–" : n >= 9.95 ? n.toFixed(0) : n >= .095 ? n.toFixed(1) : n > 0 ? n.toFixed(2) : "0") + "/s";
function formatSeconds(s) {
  if (s < 0) return "never";
  if (s < .001) return (s * 1e6).toFixed(0) + " µs";
  if (s < 1) return (s * 1e3).toFixed(s < .01 ? 1 : 0) + " ms";
  if (s < 90) return s.toFixed(s < 10 ? 1 : 0) + " s";
  return s < 5400 ? (s / 60).toFixed(0) + " min" : (s / 3600).toFixed(1) + " h";
}
const formatTime = (t) => { const d = new Date(t); return d.toLocaleTimeString([], { hour12: false }) + "." + String(d.getMilliseconds()).padStart(3, "0"); };
const sum = (map) => Object.values(map).reduce((a, b) => a + b, 0);

// counterRate returns a counter's rate between the last two snapshots, or null before the second.
function counterRate(current, previous, counter) {
  if (!previous || !before) return null;
  const dt = (Date.parse(snapshot.now) - Date.parse(before.now)) / 1000;
  const value = (x) => typeof counter === "function" ? counter(x) : x[counter];
  return dt > 0 ? Math.max(0, value(current) - value(previous)) / dt : null;
}
const findPrevious = (list, name) => before && before[list].find((x) => x.name === name);

// --- drawing -------------------------------------------------------------

function appendSVG(parent, name, attributes, text) {
  const e = document.createElementNS(SVG, name);
  for (const [k, v] of Object.entries(attributes || {})) e.setAttribute(k, v);
  if (text !== undefined) e.textContent = text;
  parent.append(e);
  return e;
}

const measureContext = document.createElement("canvas").getContext("2d");
function truncateToWidth(text, width, strong) {
  measureContext.font = (strong ? "600 " : "") + "12.5px system-ui, sans-serif";
  if (measureContext.measureText(text).width <= width - 16) return text;
  while (text && measureContext.measureText(text + "…").width > width - 16) text = text.slice(0, -1);
  return text + "…";
}

// drawPipeline draws boxes connected by arrows, wrapping into rows as needed.
// A box is {title, tone, lines: [[text, class]], bar: [[class, part]], dots}.
function drawPipeline(svg, label, boxes, flows) {
  const width = Math.max(280, svg.parentElement.clientWidth), gap = 20, edge = 1;
  const columns = Math.max(1, Math.min(boxes.length, Math.floor((width + gap) / (124 + gap))));
  const perRow = boxes.length === 4 && columns === 3 ? 2 : columns;
  const w = (width - 2 * edge - gap * (perRow - 1)) / perRow, h = 96, rowGap = 20;
  const rows = Math.ceil(boxes.length / perRow);
  svg.setAttribute("viewBox", `0 0 ${width} ${rows * h + (rows - 1) * rowGap + 2}`);
  svg.setAttribute("role", "img");
  svg.setAttribute("aria-label", label);
  svg.replaceChildren();
  const position = (i) => [edge + (i % perRow) * (w + gap), edge + Math.floor(i / perRow) * (h + rowGap)];
  for (let i = 0; i + 1 < boxes.length; i++) drawArrow(svg, position(i), position(i + 1), w, h, gap, rowGap, flows[i] > 0);
  boxes.forEach((b, i) => drawBox(svg, b, ...position(i), w, h));
}

function drawArrow(svg, [x, y], [x2, y2], w, h, gap, rowGap, flows) {
  const flowClass = flows ? " flows" : "";
  if (y === y2) {
    appendSVG(svg, "path", { class: "arrow" + flowClass, d: `M${x + w + 2} ${y + h / 2} H${x2 - 7}` });
    appendSVG(svg, "path", { class: "tip" + flowClass, d: `M${x2 - 8} ${y + h / 2 - 4} l6 4 l-6 4 z` });
    return;
  }
  const mid = y + h + rowGap / 2, to = x2 + w / 2;
  appendSVG(svg, "path", { class: "arrow" + flowClass, d: `M${x + w / 2} ${y + h + 2} V${mid} H${to} V${y2 - 7}` });
  appendSVG(svg, "path", { class: "tip" + flowClass, d: `M${to - 4} ${y2 - 8} l4 6 l4 -6 z` });
}

function drawBox(svg, b, x, y, w, h) {
  const g = appendSVG(svg, "g", { transform: `translate(${x} ${y})` });
  appendSVG(g, "rect", { class: "box " + (b.tone || ""), width: w, height: h, rx: 6 });
  appendSVG(g, "text", { class: "title", x: 8, y: 17 }, b.title);
  b.lines.forEach(([text, tone], i) => appendSVG(g, "text", { class: tone || "", x: 8, y: 36 + i * 17 },
    truncateToWidth(text, w, (tone || "").includes("strong"))));
  if (b.bar) drawBar(g, b.bar, w, h);
  if (b.dots) drawWorkerDots(g, b.dots, w);
}

function drawBar(g, parts, w, h) {
  const total = parts.reduce((n, [, part]) => n + part, 0), barWidth = w - 16;
  appendSVG(g, "rect", { class: "rail", x: 8, y: h - 12, width: barWidth, height: 5, rx: 2.5 });
  let x = 8;
  for (const [kind, part] of parts) {
    if (!(total > 0 && part > 0)) continue;
    const segmentWidth = barWidth * part / total;
    appendSVG(g, "rect", { class: kind, x, y: h - 12, width: segmentWidth, height: 5, rx: 2.5 });
    x += segmentWidth;
  }
}

// drawWorkerDots draws one dot per worker, 16 per row. Busy workers are filled.
function drawWorkerDots(g, { n, busy }, w) {
  const step = Math.min(12, (w - 16) / Math.min(n, 16));
  for (let i = 0; i < Math.min(n, 32); i++) {
    appendSVG(g, "circle", { class: i < busy ? "busy" : "idle", cx: 12 + (i % 16) * step, cy: 33 + Math.floor(i / 16) * 12, r: Math.min(4, step / 2 - 1) });
  }
}

// --- informers -----------------------------------------------------------

const stateStyles = { watching: ["●", "well"], listing: ["◐", "care"], "watch-listing": ["◐", "care"], probing: ["◐", "care"], "backing-off": ["▲", "bad"],
  suspended: ["■", "bad"], stopped: ["■", "bad"] };

function resourceView(r) {
  const previous = findPrevious("resources", r.name), [icon, tone] = stateStyles[r.state] || ["○", ""];
  const events = counterRate(r, previous, (x) => x.added + x.modified + x.deleted);
  const decodes = counterRate(r, previous, "decodes"),
    enqueueRates = snapshot.controllers.map((c) => [c.name,
    counterRate(c, findPrevious("controllers", c.name),
    (x) => x.asked[r.name] || 0)]).filter(([c]) => snapshot.controllers.find((x) => x.name === c).asked[r.name]);
  const hitPercent = r.reads > 0 ? 100 * Math.max(0, 1 - r.unpacks / r.reads) : null;
  const activityLines = r.state === "watching" ? [[`events ${formatRate(events)}`], [`last ${r.lastEvent < 0 ? "—" : formatSeconds(r.lastEvent) + " ago"}`,
    "faint"]]
    : r.retryIn > 0 ? [[`retry in ${formatSeconds(r.retryIn)}`], [`${formatCount(r.failures)} failed`, "faint"]]
    : [[`events ${formatRate(events)}`], [`for ${formatSeconds(r.inState)}`, "faint"]];
  const backlogTone = r.oldest > 5 ? "bad" : r.oldest > .5 ? "care" : "";
  const objects = r.plainObjects + r.packedObjects;
  const boxes = [
    { title: "REFLECTOR", tone: tone === "well" ? "" : tone, lines: [[`${icon} ${r.state}`, "strong " + tone], ...activityLines] },
    { title: "FIFO", tone: backlogTone, lines: [[`${formatCount(r.backlog)} waiting`, r.backlog ? "strong" : ""],
      [r.backlog ? `oldest ${formatSeconds(r.oldest)}` : "empty", backlogTone || "faint"]] },
    { title: "STORE", lines: [[`${formatCount(objects)} ${objects === 1 ? "object" : "objects"}`], [`size ${formatBytes(r.plainBytes + r.packedBytes)}`],
      [`${abbreviate(formatCount(r.packedObjects))} compressed`, "faint"]], bar: [["plain", r.plainBytes], ["packed", r.packedBytes]] },
    { title: "READERS, QUEUES",
      lines: [[`decodes ${formatRate(decodes)}`],
      [hitPercent === null ? "no reads yet" : `hits ${hitPercent.toFixed(hitPercent > 99 && hitPercent < 100 ? 1 : 0)} %`, "faint"],
      ...(enqueueRates.length ? enqueueRates.slice(0, 2).map(([c, n]) => [`→ ${c} ${formatRate(n)}`, n > 0 ? "flow" : "faint"]) : [["no enqueues",
      "faint"]])] },
  ];
  const flows = [events, events, Math.max(decodes || 0, ...enqueueRates.map(([, n]) => n || 0))];
  const label = `${r.name}: ${r.state}${r.why ? ", " + r.why : ""}; ${r.backlog} waiting; ` +
    `${r.plainObjects} objects uncompressed in ${formatBytes(r.plainBytes)}, ${r.packedObjects} compressed in ${formatBytes(r.packedBytes)}; ` +
    `events ${formatRate(events)}, decodes ${formatRate(decodes)}`;
  const side = r.resourceVersion ? `at resourceVersion ${r.resourceVersion}; the transform stripped ${formatBytes(r.savedBytes)}` : "";
  return { label, boxes, flows, note: r.why ? `${r.why}` : "", side };
}

// --- queues --------------------------------------------------------------

function controllerView(c) {
  const previous = findPrevious("controllers", c.name);
  const enqueueRate = counterRate(c, previous, (x) => sum(x.asked)), dropped = counterRate(c, previous, (x) => sum(x.dropped)),
    runs = counterRate(c, previous, "runs"), failed = counterRate(c, previous, "failed");
  const allBusy = c.workers > 0 && c.busy === c.workers, mergedPercent = sum(c.asked) ? 100 * c.shared / sum(c.asked) : 0;
  // A dirty key is not ready: no worker can take it until its reconcile ends.
  const ready = `${formatCount(c.ready)} ready` + (c.dirty ? `, ${formatCount(c.dirty)} dirty` : "");
  const boxes = [
    { title: "HANDLERS", lines: [[`enqueues ${formatRate(enqueueRate)}`], [`merged ${mergedPercent.toFixed(0)} %`, "faint"],
      [`dropped ${formatRate(dropped)}`, "faint"]] },
    { title: "QUEUE", tone: c.ready + c.dirty > 1000 ? "care" : "", lines: [[ready, c.ready ? "strong" : ""],
      [`${formatCount(c.waiting)} waiting`], [`${formatCount(c.backingOff)} backing off`, c.backingOff ? "care" : "faint"]],
      bar: [["busy", c.ready + c.dirty], ["packed", c.waiting], ["care", c.backingOff]] },
    { title: `WORKERS ${c.busy}/${c.workers}`, tone: allBusy ? "care" : "", dots: { n: c.workers, busy: c.busy },
      lines: [["", ""], c.workers > 16 ? ["", ""] : [c.busy ? `longest ${formatSeconds(c.longest)}` : "all idle", "faint"],
      [`waited ${formatSeconds(c.waited)}`, "faint"]] },
    { title: "RESULTS", tone: failed > 0 ? "care" : "",
      lines: [[`reconciles ${formatRate(runs)}`], [`failed ${formatRate(failed)}`, failed > 0 ? "care" : "faint"],
      [c.panicked ? `${formatCount(c.panicked)} panics` : `${formatCount(c.runs)} in all`, c.panicked ? "bad" : "faint"]] },
  ];
  const label = `${c.name}: ${ready}, ${c.waiting} waiting, ${c.backingOff} backing off; ${c.busy} of ${c.workers} workers busy; ` +
    `reconciles ${formatRate(runs)}, failed ${formatRate(failed)}`;
  return { label, boxes, flows: [enqueueRate, runs, runs], side: `history of ${formatCount(c.memory.keys)} keys in ${formatBytes(c.memory.bytes)}`, note: "" };
}

// ensurePanel returns the element for an informer or queue, creating it if needed.
function ensurePanel(parent, name) {
  let p = parent.querySelector(`:scope > [data-name="${CSS.escape(name)}"]`);
  if (p) return p;
  p = document.createElement("article");
  p.dataset.name = name;
  const h = document.createElement("h3"), side = document.createElement("span");
  side.className = "faint";
  h.append(name + " ", side);
  const note = document.createElement("p");
  note.className = "alarm care";
  note.hidden = true;
  p.append(h, document.createElementNS(SVG, "svg"), note);
  parent.append(p);
  return p;
}

function renderPanel(parent, name, view) {
  const p = ensurePanel(parent, name);
  p.querySelector("h3 span").textContent = view.side;
  drawPipeline(p.querySelector("svg"), view.label, view.boxes, view.flows);
  const note = p.querySelector("p.alarm");
  note.hidden = !view.note;
  note.textContent = view.note;
  return p;
}

// renderHotKeys reuses existing buttons, so that keyboard focus stays on a key when the
// order changes.
function renderHotKeys(p, c) {
  let list = p.querySelector(".keys");
  if (!list) {
    list = document.createElement("div");
    list.className = "keys";
    list.setAttribute("role", "group");
    list.setAttribute("aria-label", `busiest keys of ${c.name}`);
    p.append(list);
  }
  const existing = new Map([...list.children].map((b) => [b.dataset.key, b]));
  const focused = document.activeElement;
  c.hottest.forEach((k, i) => {
    const b = existing.get(k.key) || keyButton(c.name, k.key);
    existing.delete(k.key);
    b.lastChild.textContent = `${k.perMinute.toFixed(k.perMinute < 9.95 ? 1 : 0)}/min, ${k.state}`;
    if (list.children[i] !== b) list.insertBefore(b, list.children[i] || null);
  });
  for (const b of existing.values()) if (b !== focused) b.remove();
  if (list.contains(focused)) focused.focus({ preventScroll: true });
}

function keyButton(name, key) {
  const b = document.createElement("button");
  b.type = "button";
  b.dataset.key = key;
  b.append(key, document.createElement("span"));
  b.addEventListener("click", () => selectKey(name, key, true));
  return b;
}

// --- alarms --------------------------------------------------------------

function renderAlarms() {
  const list = [];
  for (const c of snapshot.controllers) {
    for (const a of c.alarms || []) list.push([`${c.name} ${a.key}`, a.kind,
      `${a.key} of ${c.name}: ${a.runs} consecutive reconciles, delayed for ${formatSeconds(a.delay)}${a.error ? ": " + a.error : ""}`, "", c.name, a.key]);
    if (c.alarmed > (c.alarms || []).length) list.push([c.name + " more", "and", `${c.alarmed - c.alarms.length} more of ${c.name}`, ""]);
  }
  for (const r of snapshot.resources) {
    for (const q of r.quarantine || []) list.push([`${r.name} ${q.key}`, "quarantine", `${q.key} of ${r.name}, ${q.attempts} attempts: ${q.error}`, "care"]);
    if (r.quarantined > (r.quarantine || []).length) list.push([r.name + " more", "and",
      `${r.quarantined - r.quarantine.length} more of ${r.name} in quarantine`, "care"]);
    if (r.why) list.push([r.name, r.state, `${r.name}: ${r.why}`, "care"]);
  }
  const ul = $("alarms"), existing = new Map([...ul.children].map((li) => [li.dataset.of, li]));
  for (const [alarmID, kind, text, tone, c, key] of list) {
    let li = existing.get(alarmID);
    existing.delete(alarmID);
    if (!li) {
      li = document.createElement("li");
      li.dataset.of = alarmID;
      li.append(document.createElement("b"), " ", document.createElement("span"));
      if (key) {
        const b = document.createElement("button");
        b.type = "button";
        b.textContent = "follow";
        b.setAttribute("aria-label", `follow ${key}`);
        b.addEventListener("click", () => selectKey(c, key, true));
        li.append(" ", b);
      }
      ul.append(li);
    }
    li.className = "alarm " + tone;
    if (li.children[0].textContent !== kind) li.children[0].textContent = kind;
    if (li.children[1].textContent !== text) li.children[1].textContent = text;
  }
  for (const li of existing.values()) li.remove();
  $("calm").hidden = list.length > 0;
}

// --- one key -------------------------------------------------------------

function selectKey(name, key, scrollToReport) {
  selectedKey = { name, key };
  $("controller").value = name;
  $("key").value = key;
  $("leave").hidden = false;
  history.replaceState(null, "", "#" + [name, ...key.split("/")].map(encodeURIComponent).join("/"));
  if (scrollToReport) $("follow").scrollIntoView({ block: "nearest", behavior: "auto" });
  fetchReport();
}

function clearSelection() {
  selectedKey = null;
  $("leave").hidden = true;
  $("report").hidden = true;
  $("hint").hidden = false;
  history.replaceState(null, "", location.pathname + location.search);
}

async function fetchReport() {
  const requested = selectedKey;
  if (!requested) return;
  try {
    const response = await fetch(`key?controller=${encodeURIComponent(requested.name)}&key=${encodeURIComponent(requested.key)}`,
      { headers: { Accept: "application/json" } });
    if (selectedKey !== requested) return;
    if (!response.ok) return showReportError((await response.text()).trim());
    renderReport(await response.json());
  } catch (err) {
    if (selectedKey === requested) showReportError(String(err));
  }
}

function showReportError(text) {
  $("report").hidden = true;
  $("hint").hidden = false;
  $("hint").textContent = text;
}

const formatCauses = (list) => list.map((c) => [c.source, c.event, c.name, c.oldRV || c.newRV ? `${c.oldRV || ""}→${c.newRV || ""}` : "", c.count > 1 ? "×" +
  c.count : ""].filter(Boolean).join(" ")).join("\n");

function renderReport(r) {
  $("report").hidden = false;
  $("hint").hidden = true;
  $("report-title").textContent = `${r.controller} ${r.key}`;
  const q = r.queue, facts = [["queue", q.state + (q.failures ? `, ${q.failures} failures in a row` : "") + (q.ahead ? ", ahead in its namespace" : "") +
    (q.low ? ", low priority" : "")]];
  if (q.due) facts.push(["due", `${formatTime(q.due)}, in ${formatSeconds(Math.max(0, (Date.parse(q.due) - Date.parse(r.now)) / 1000))}`]);
  if (r.object.cached) facts.push(["object", `${r.object.resource}, version ${r.object.resourceVersion}, ${formatBytes(r.object.bytes)} ${r.object.tier}`]);
  else facts.push(["object", `${r.object.resource}: not in the cache`]);
  if (r.quarantine) facts.push(["quarantine", r.quarantine.error]);
  if (r.alarm) facts.push(["alarm", `${r.alarm.kind}: ${r.alarm.runs} consecutive reconciles ${r.alarm.error || ""}`]);
  if (q.running) facts.push(["current cause", formatCauses(q.running)]);
  if (q.next) facts.push(["next cause", formatCauses(q.next)]);
  if (r.because) facts.push(["last cause", formatCauses(r.because)]);
  facts.push(["reconciles", `${r.runs}, about ${r.perMinute.toFixed(1)} a minute`]);
  $("facts").replaceChildren(...facts.flatMap(([name, value]) => {
    const dt = document.createElement("dt"), dd = document.createElement("dd");
    dt.textContent = name;
    dd.textContent = value;
    return [dt, dd];
  }));
  const rows = r.events.toReversed().map((e) => {
    const tr = document.createElement("tr");
    for (const text of [formatTime(e.time), e.stage, e.text]) tr.insertCell().textContent = text;
    return tr;
  });
  $("events").tBodies[0].replaceChildren(...rows);
}

// --- the stream ----------------------------------------------------------

// replicaRole describes this replica. With sharding, "leads" means that its caches have synced.
function replicaRole() {
  if (snapshot.share === undefined) return snapshot.leads ? "is the leader" : "is a standby with warm caches and empty queues";
  if (snapshot.share === 0) return "has no shard assignment";
  return `${snapshot.leads ? "reconciles" : "is syncing"} its shard, ${(100 * snapshot.share).toFixed(1)} % of the namespace hash space`;
}

function render() {
  if (!snapshot) return;
  const controllerNames = snapshot.controllers.map((c) => c.name), select = $("controller");
  if (select.options.length !== controllerNames.length) {
    select.replaceChildren(...controllerNames.map((name) => new Option(name, name)));
    if (selectedKey) select.value = selectedKey.name;
  }
  $("replica").textContent = `version ${snapshot.version}, this replica ${replicaRole()}, ${formatTime(snapshot.now).slice(0, 8)}`;
  for (const c of snapshot.controllers) renderHotKeys(renderPanel($("controllers"), c.name, controllerView(c)), c);
  for (const r of snapshot.resources) renderPanel($("resources"), r.name, resourceView(r));
  renderAlarms();
}

function setConnectionStatus(text, kind) {
  const c = $("connection");
  if (c.textContent !== text) c.textContent = text;
  c.className = "tag " + kind;
}

function connectStream() {
  const stream = new EventSource("events");
  stream.addEventListener("snapshot", (e) => {
    streamErrors = 0;
    if (paused) return;
    before = snapshot;
    snapshot = JSON.parse(e.data);
    setConnectionStatus("live", "live");
    render();
    fetchReport();
  });
  stream.onerror = () => { if (++streamErrors > 0 && !paused) setConnectionStatus("connection lost, trying again", "lost"); };
}

$("pause").addEventListener("click", () => {
  paused = !paused;
  if (!paused) snapshot = null; // Exclude the pause from the next rates.
  document.body.classList.toggle("paused", paused);
  $("pause").setAttribute("aria-pressed", String(paused));
  setConnectionStatus(paused ? "paused" : "live", paused ? "" : "live");
});
$("leave").addEventListener("click", clearSelection);
$("ask").addEventListener("submit", (e) => { e.preventDefault(); selectKey($("controller").value, $("key").value.trim(), false); });
document.addEventListener("keydown", (e) => {
  if (e.key === "Escape" && selectedKey) return clearSelection();
  if (e.ctrlKey || e.metaKey || e.altKey || e.target.matches("input, select, textarea")) return;
  if (e.key === "p") $("pause").click();
  if (e.key === "/") { e.preventDefault(); $("key").focus(); }
});
new ResizeObserver(render).observe(document.body);
const [hashName, ...hashKey] = location.hash.slice(1).split("/").map(decodeURIComponent);
if (hashKey.length === 2) { selectedKey = { name: hashName, key: hashKey.join("/") }; $("key").value = selectedKey.key; $("leave").hidden = false; }
connectStream();
