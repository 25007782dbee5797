// Certificates from earlier releases must stay readable.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { decodePackage, Outcome, resultHashOf, showParts, toDenseLinkPart } from "@quorate/core/internal";
import { drawNote, findProgram } from "@quorate/programs/internal";
import {
  createPublicClient,
  custom,
  encodeFunctionResult,
  getAbiItem,
  hexToBytes,
  type PublicClient,
  stringToHex,
} from "viem";
import { checkCertificate } from "./check-certificate.ts";
import { type Certificate, encodeCertificate, parseCertificate } from "./parse/certificate.ts";

const released = JSON.parse(
  readFileSync(new URL("../../../../test/vectors/released-certificates.json", import.meta.url), "utf8"),
);
const draw = parseCertificate(JSON.stringify(released.draw));

/** Their chain is gone. This endpoint replays its responses about the job and the draw's note, but has no events. */
function createEndpoint({ resultKey, result, request }: Certificate): PublicClient {
  const { components } = getAbiItem({ abi: jobMarketAbi, name: "jobState" }).outputs[0];
  const zeros = Object.fromEntries(components.map(({ name, type }) => [name, type === "bool" ? false : 0]));
  const resultHash = resultHashOf(hexToBytes(resultKey), result).slice(0, 2 + 2 * 27);
  const state = { ...zeros, phase: 2, outcome: Outcome.Ok, seats: 3, agreeing: 3, resultHash };
  const list = "6f950dd6ff73e03330a9289423b056cda214dd777d84a817fc3c7e98b4536233";
  const note = drawNote({ list, program: findProgram("draw@1.0")?.sha256 ?? "", settings: ["seats=3"] });
  const answers: Readonly<Record<string, unknown>> = {
    eth_chainId: "0x7a69",
    eth_call: encodeFunctionResult({ abi: jobMarketAbi, functionName: "jobState", result: state as never }),
    eth_getLogs: [],
    eth_getTransactionByHash: { blockNumber: "0x811", from: request.requester, input: stringToHex(note) },
    eth_getBlockByNumber: {
      number: "0x814",
      timestamp: "0x1",
      hash: "0x634037d9beebbf1803685de9af01582c3ff25565856df1e6e646408e2c367342",
    },
  };
  const later = { number: "0xffff", timestamp: "0xffff" };
  const respond = async ({ method, params }: { method: string; params?: readonly unknown[] }) =>
    params?.[0] === "latest" ? later : answers[method];
  return createPublicClient({ transport: custom({ request: respond }) }) as PublicClient;
}

function check(text: string, again: boolean) {
  const certificate = parseCertificate(text);
  const { chainId, market } = certificate;
  return checkCertificate(text, { accepts: { chainId, market }, client: createEndpoint(certificate), again });
}

test("accepts a released draw from its file and its link, and warns of other tries", async () => {
  for (const text of [
    JSON.stringify(released.draw),
    `https://app.example/#/certificate/${toDenseLinkPart(released.draw)}`,
  ]) {
    const { sentence, steps } = await check(text, true);
    assert.match(
      sentence,
      /^Accepted by 3 of 3 providers as the result of Fair draw 1\.0, but .*other tries can't be ruled out/,
    );
    assert.deepEqual(
      steps.map(({ id, state }) => `${id} ${state}`),
      ["here passed", "chain passed", "draw passed", "again passed"],
    );
  }
});

test("accepts a released draw that shows only its program", async () => {
  assert.ok(draw.package !== undefined && "bytes" in draw.package);
  const shown = showParts(hexToBytes(draw.package.contentKey), decodePackage(draw.package.bytes), ["draw.js"]);
  const { sentence, draw: seed } = await check(encodeCertificate({ ...draw, package: shown }), false);
  assert.match(sentence, /^Accepted .* Fair draw 1\.0, but the data is hidden/);
  assert.equal(seed?.state, "passed");
});

test("accepts a released script, and writes its certificate back unchanged", async () => {
  const { verdict, program, steps, certificate } = await check(JSON.stringify(released.script), true);
  assert.deepEqual([verdict, program?.kind, steps.at(-1)?.state], ["accepted", "custom", "passed"]);
  assert.deepEqual(JSON.parse(encodeCertificate(certificate as Certificate)), released.script);
});

test("reads a link of version 2, whose dictionary may never change", async () => {
  const { verdict, title, program } = await check(`#/certificate/${released.link2}`, false);
  assert.deepEqual([verdict, title?.text, program?.kind], ["accepted", "Spring raffle", "ready"]);
});
