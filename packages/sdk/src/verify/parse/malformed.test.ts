import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { mockJobMarket } from "../../client/mock/index.ts";
import { CHECK_OPTIONS, checkCertificate } from "../check-certificate.ts";
import { validateOptions } from "./accepts.ts";
import { certificateLinkPart, encodeCertificate, parseCertificate, parseCertificateTitle } from "./certificate.ts";

const market = mockJobMarket();
const json = JSON.parse(market.certificate("42\n"));
const [account, url] = [testAddress(1), "https://rpc.example"];

test("a certificate with one thing wrong says which", () => {
  for (const [change, reason] of [
    [{ type: "receipt" }, /something else\.$/],
    [{ version: 4 }, /doesn't know the certificate's version/],
    [{ title: "Totals" }, /fields that its version doesn't have/],
    [{ chainId: 0 }, /: chainId\.$/],
    [{ Accepted: true }, /an unknown field\.$/],
    [{ request: { ...json.request, quorum: 1 } }, /No job can have its request/],
  ] as const)
    assert.throws(() => parseCertificate(JSON.stringify({ ...json, ...change })), reason);

  assert.throws(() => parseCertificate(" <html>"), /web page/);
  assert.throws(() => encodeCertificate({ ...parseCertificate(JSON.stringify(json)), chainId: 0 }), /chainId/);
});

test("a title is one well-formed line of up to 100 characters", () => {
  assert.equal(parseCertificateTitle("t".repeat(100)).length, 100);
  for (const title of ["t".repeat(101), " ", "a\ud800", "a\nb"])
    assert.throws(() => parseCertificateTitle(title), { code: "CERTIFICATE_TITLE_INVALID" });
});

test("anything but a certificate is refused, and an error in the caller's own code is passed on", async () => {
  for (const given of [undefined, null, 1])
    assert.equal((await checkCertificate(given as never, market)).verdict, "refused");
  await assert.rejects(checkCertificate({ toJSON: () => assert.fail("own") } as never, market), /own/);
});

/** Each requirement's valid value, followed by wrong ones. A list of one string would pass a pattern. */
const REQUIREMENTS: Readonly<Record<string, readonly unknown[]>> = {
  chainId: [1, 0, "1"],
  market: [account, "0x1", [account]],
  rules: [testHash(1), "0x1", [testHash(1)]],
  settings: [{ a: "1" }, { a: 1 }, ["1"]],
  args: [["a"], "a", ["a", 1]],
  engine: ["quickjs@1", "quickjs", ["quickjs@1"]],
  table: [new Uint8Array(), "a,b"],
  program: ["draw", "drwa", [testHash(1)]],
  requester: [account, "me"],
  draw: ["May raffle", true],
  providers: [[account], [], [account, "me"]],
  origins: [[{}], [], "events"],
  origin: [undefined, {}],
  provider: [undefined, account],
};
const OPTIONS: typeof REQUIREMENTS = {
  rpc: [[url], url, [url, "wss://rpc.example"], ["https://"], [[url]]],
  originRpc: [() => [], url, ["rpc"]],
  knownProviders: [[account], account, ["me"]],
  rules: [undefined, testHash(2)],
  draw: [undefined, "June raffle"],
};

test("each malformed or misplaced option is named", () => {
  const pickValid = (table: typeof OPTIONS) =>
    Object.fromEntries(Object.entries(table).map(([name, [valid]]) => [name, valid]));
  const validate = (accepts: object, options: object): void =>
    validateOptions("check", CHECK_OPTIONS, {
      ...pickValid(OPTIONS),
      ...options,
      accepts: { ...pickValid(REQUIREMENTS), ...accepts } as never,
    });
  const naming = (name: string) => ({ code: "ACCEPTS_INVALID", message: new RegExp(`\\b${name}\\b`) });
  validate({}, {});

  for (const [name, [, ...wrong]] of Object.entries(REQUIREMENTS))
    for (const value of wrong) assert.throws(() => validate({ [name]: value }, {}), naming(name));
  for (const [name, [, ...wrong]] of Object.entries(OPTIONS))
    for (const value of wrong) assert.throws(() => validate({}, { [name]: value }), naming(name));
  assert.throws(() => validate({ notBefore: "May" }, {}), naming("announcement"));
});

test("finds a certificate's link in a pasted email", () => {
  const certificate = parseCertificate(market.certificate("42\n", { title: "Totals" }));
  const link = `https://market.example/#/certificate/${certificateLinkPart(certificate)}`;
  const wrapped = link.replaceAll(/.{72}/g, "$&\r\n> ");

  for (const text of [`See ${link}.`, `${link}?utm_source=mail`, `<${link}>`, `> ${wrapped}\nThanks`])
    assert.deepEqual(parseCertificate(text), certificate);
  assert.throws(() => parseCertificate(`${link} or ${link}x`), /several links/);
});
