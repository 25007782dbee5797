const RETRY_MS = 5_000;
const TEXTS = {
  yes: ["Approved", "We verified the proof. Below, your browser checks it too."],
  untrusted: ["We can't approve this yet", "We can't rely on the keys behind this proof. Please contact us."],
  no: ["Not approved", "Your income is below our limit. Below, your browser checks the proof."],
  pending: ["Waiting for your consent", "We can't ask until you agree."],
  declined: ["You declined", "We didn't ask your payroll provider."],
  expired: ["Your application expired", "Please apply again."],
  unanswered: ["We got no answer", "That isn't a no. Ask your payroll provider whether your record is current."],
};

const application = new URLSearchParams(location.search).get("application");
const heading = document.querySelector("h1");
const detail = document.querySelector("#detail");
const next = document.querySelector("#next");

async function load() {
  const response = await fetch(`/decision/${encodeURIComponent(application)}`, { method: "POST" }).catch(
    () => undefined,
  );
  if (response?.ok) return show(await response.json());

  if (response?.status === 404) {
    heading.textContent = "No application found";
    detail.textContent = await response.text();
    return;
  }

  // The server may be restarting, or a proxy gave up on a slow chain.
  detail.textContent = "This is taking longer than usual. We keep trying.";
  setTimeout(load, RETRY_MS);
}

function show({ status, approved, url, receipt, accepts, rpc, testKeys = false }) {
  [heading.textContent, detail.textContent] = TEXTS[status === "yes" && !approved ? "untrusted" : status];
  next.hidden = false;
  if (status === "pending") Object.assign(next, { href: url, textContent: "Review our question" });
  if (receipt === undefined) return;

  const proof = document.createElement("quorate-receipt");
  Object.assign(proof, { options: { accepts: { ...accepts, testKeys }, rpc }, receipt });
  detail.after(proof);
}

await load();
