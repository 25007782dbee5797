// A program for release 9c138307, which added checks and their mock, typed errors, `cancelJob` and more entry points.
import { readFileSync } from "node:fs";
import { checkReceipt } from "@quorate/receipt-check";
import { type Checks, connect, isQuorateError, type StartCheckParameters } from "@quorate/sdk";
import { getJob } from "@quorate/sdk/actions";
import { checkCertificate, encodeCertificate, hashRules } from "@quorate/sdk/certificates";
import { makePackage } from "@quorate/sdk/steps";
import { mockChecks, testPeople, testWallet } from "@quorate/sdk/testing";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";

function getCode(error: unknown): string {
  if (isQuorateError(error)) return error.code;
  throw error;
}

const mock = mockChecks();
const lender: Checks = mock;
const application: StartCheckParameters = {
  id: "application-1",
  statement: { attribute: "annual income", atLeast: "100000 USD" },
  identityDocument: testPeople.above,
  maxPrice: "25",
  askerName: "Harbor Loans",
  returnUrl: "https://lender.example/result",
  app: "https://app.example/",
};
const { id, url } = await lender.startCheck(application);
const before = await lender.finishCheck(id, { wait: false });
const returnUrl = mock.visit(url, "above");
const after = await lender.finishCheck(id);
if (after.status !== "yes") throw new Error(`the check ended as ${after.status}`);

const { isYes } = await checkReceipt(after.receipt, { accepts: after.accepts, client: mock.client });
const changed = await lender.startCheck({ ...application, maxPrice: "30" }).catch(getCode);

const statuses: string[] = [before.status, after.status];
for (const answerAs of ["below", "expired", "declines"] as const) {
  await lender.startCheck({ ...application, id: answerAs, identityDocument: testPeople[answerAs], answerAs });
  statuses.push((await lender.finishCheck(answerAs)).status);
}

const { network, privateKey } = JSON.parse(readFileSync("market.json", "utf8"));
const { chainId, market, rpc } = network;
const quorate = await connect({ network, wallet: privateKeyToAccount(privateKey), home: "lender", directory: "keys" });
const unknown = await quorate.finishCheck("application-2").catch(getCode);

const job = { program: "answer.js", files: { "answer.js": "print(6 * 7)" }, maxPrice: "150" };
const { jobId, text } = await quorate.runJob(job);
const { phase } = await getJob(quorate.client.client, { jobId });
const certificate = encodeCertificate(await quorate.certify(jobId));
const { verdict } = await checkCertificate(certificate, { accepts: { chainId, market }, rpc });

const stop = new AbortController();
let unpaid: Hex = "0x";
try {
  await quorate.runJob(
    { ...job, id: "unwanted" },
    {
      signal: stop.signal,
      onEvent(event) {
        if (event.type !== "requested") return;
        unpaid = event.jobId;
        stop.abort();
      },
    },
  );
} catch (error) {
  if (!stop.signal.aborted) throw error;
}
const isCanceled = (await quorate.cancelJob(unpaid)).jobId === unpaid;

// An organizer announces this hash, so it can never change.
const prepared = makePackage({
  manifest: {
    version: 1,
    engine: { name: "quickjs", version: "0.32.0+9" },
    program: "answer.js",
    args: [],
    env: {},
    limits: { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 4_096, wallTimeMs: 10_000 },
  },
  files: job.files,
});

console.log(
  JSON.stringify({
    check: { statuses, returnUrl, isYes, changed, unknown },
    job: { text, phase, verdict, isCanceled },
    rules: hashRules(prepared.package),
    testAccount: testWallet().address,
  }),
);
