import { guardScreen } from "./shared-device.js";
import { guardSleep } from "./sleep.js";

const RETRY_MS = 5_000;
const TEXTS = {
  yes: ["Approved", "We verified the proof. Below, your browser checks it too."],
  untrusted: ["We can't approve this yet", "We can't rely on the keys behind this proof. Please contact us."],
  no: ["Not approved", "Your income is below our limit. Below, your browser checks the proof."],
  pending: ["Waiting for your consent", "We can't ask until you agree."],
  declined: [
    "Your income wasn't checked",
    "Either you chose not to share it, or your payroll provider couldn't answer. We aren't told which. To try again, ask them whether your record and ID details are current.",
  ],
  expired: ["Your application expired", "Please apply again."],
  unanswered: ["We got no answer", "That isn't a no. Ask your payroll provider whether your record is current."],
  ended: [
    "This application is closed here",
    "We closed this page to protect your privacy. If you agreed to the income check, your application stands and we'll be in touch. You don't need to apply again.",
  ],
};

const application = new URLSearchParams(location.search).get("application");
const heading = document.querySelector("h1");
const applicant = document.querySelector("#applicant");
const detail = document.querySelector("#detail");
const review = document.querySelector("#review");
const next = document.querySelector("#next");

const viewer = getViewer();
const renew = guardScreen(close, load);
const checkSleep = guardSleep(closeAfterSleep);
let isClosed = false;

/** The ID for which the server shows the decision. A reload keeps it, and a page from the history has none. */
function getViewer() {
  const last = JSON.parse(sessionStorage.getItem("viewer"));
  sessionStorage.removeItem("viewer");

  const type = performance.getEntriesByType("navigation")[0]?.type;
  if (type === "back_forward") return undefined;

  // A redirect from the consent page, or a reopened tab, can count as a reload. A real one starts before this page goes.
  const isReload = type === "reload" && Date.now() - performance.now() < last?.leftAt + 1_000;
  return isReload ? last.viewer : crypto.randomUUID();
}

/** With a viewer, this starts the decision's two minutes on the server again. Without one, it ends them. */
function ask(viewer) {
  const request = { method: "POST", body: new URLSearchParams(viewer && { viewer }) };
  return fetch(`/decision/${encodeURIComponent(application)}`, request).catch(() => undefined);
}

async function load() {
  if (isClosed) return;

  const response = await ask(viewer);
  const result = response?.ok ? await response.json().catch(() => undefined) : undefined;
  checkSleep();
  if (isClosed) return;
  if (result !== undefined) return show(result);
  if (response?.status === 404) return close();

  // The server may be restarting, or a proxy gave up on a slow chain.
  detail.textContent = "This is taking longer than usual. We keep trying.";
  setTimeout(load, RETRY_MS);
}

function show({ status, approved, name, url, receipt, accepts, rpc, testKeys = false }) {
  [heading.textContent, detail.textContent] = TEXTS[status === "yes" && !approved ? "untrusted" : status];
  applicant.textContent = name ? `Applicant: ${name}` : "";
  applicant.hidden = !name;
  next.hidden = false;
  review.hidden = status !== "pending";
  if (status === "pending") review.firstChild.href = url;
  else if (status !== "ended") startReading();
  if (receipt === undefined || document.querySelector("quorate-receipt")) return;

  const proof = document.createElement("quorate-receipt");
  Object.assign(proof, { options: { accepts: { ...accepts, testKeys }, rpc }, receipt });
  detail.after(proof);
}

/** The two minutes count from now, also on the server, whose response may have been on its way for a while. */
function startReading() {
  renew();
  ask(viewer);
}

function closeAfterSleep() {
  const awaitsConsent = !review.hidden;
  if (isClosed || awaitsConsent) return;

  close();
  ask(undefined);
}

function close() {
  isClosed = true;
  document.querySelector("quorate-receipt")?.remove();
  show({ status: "ended" });
}

// The browser may keep this page in memory, and show it again as it was left.
addEventListener("pagehide", () => {
  sessionStorage.setItem("viewer", JSON.stringify({ viewer: isClosed ? undefined : viewer, leftAt: Date.now() }));
  close();
  document.body.hidden = true;
});
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

await load();
