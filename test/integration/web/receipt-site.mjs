// A site that asks its visitors for a receipt. Usage: node receipt-site.mjs .quorate/devnet/site.json [PORT]
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { checkReceipt, drawChallenge, receiptLink, returnedReceipt } from "@quorate/receipt-check";
import express from "express";

const { app, accepts, rpc, statement, papers } = JSON.parse(readFileSync(process.argv[2], "utf8"));
const port = Number(process.argv[3] ?? 3000);
const party = `localhost:${port}`;
const back = `http://${party}/`;
const visits = new Map(); // each visitor's challenge, by cookie

const page = `<!doctype html><title>Flat 7</title><link rel="icon" href="data:,">
<h1>A flat for whoever earns enough</h1>
<p id="answer"><a href="/prove">Show your income</a></p>
<script type="module">
  if (location.hash.startsWith("#quorate-receipt=")) {
    const body = JSON.stringify({ address: location.href });
    history.replaceState(null, "", "/"); // the receipt stays out of the history
    const sent = await fetch("/proof", { method: "POST", headers: { "content-type": "application/json" }, body });
    document.querySelector("#answer").textContent = (await sent.json()).words;
  }
</script>`;

const server = express().use(express.json());
server.get("/", (_, response) => response.send(page));
server.get("/prove", (_, response) => {
  const visit = randomUUID();
  const challenge = drawChallenge(party, { back });
  visits.set(visit, challenge);
  setTimeout(() => visits.delete(visit), 3_600_000).unref();
  response.cookie("visit", visit, { httpOnly: true, sameSite: "lax" });
  response.redirect(receiptLink({ statement, challenge }, { app, back }));
});
server.post("/proof", async (request, response) => {
  const [, visit] = /visit=([\w-]+)/.exec(request.headers.cookie ?? "") ?? [];
  const text = visits.get(visit);
  visits.delete(visit); // single use
  const { receipt, signature } = returnedReceipt(request.body.address) ?? {};
  if (text === undefined || signature === undefined) return response.json({ words: "Start again." });
  const expected = { statement, person: papers, challenge: { text, signature, party, back } };
  const checked = await checkReceipt(receipt, { accepts: { ...accepts, ...expected }, rpc });
  const wrong = checked.steps.find(({ state }) => state !== "passed")?.words;
  response.json({ words: checked.isYes ? "The flat is yours to see." : (wrong ?? "You don't earn enough.") });
});
// The returned receipt is malformed.
server.use((_error, _request, response, _next) => response.json({ words: "Start again." }));
server.listen(port, "127.0.0.1", () => console.log(`http://${party}`));
