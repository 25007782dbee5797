import assert from "node:assert/strict";
import { test } from "node:test";
import { findProgram, type Program } from "@quorate/programs";
import { runPackage } from "@quorate/sandbox";
import { assertCode } from "@quorate/testkit";
import { getAddress, keccak256, toHex } from "viem";
import { mockJobMarket } from "../../client/mock/index.ts";
import { makePackage } from "../../programs/make-package.ts";
import { examplePackage } from "../../testing/example-package.ts";
import { checkCertificate } from "../check-certificate.ts";
import {
  type Certificate,
  certificateLinkPart,
  encodeCertificate,
  parseCertificate,
  parseCertificateTitle,
} from "./certificate.ts";

const draw = findProgram("draw") as Program;
const market = mockJobMarket();
const digits = (count: number, salt: number): string =>
  `${keccak256(toHex(salt))}${keccak256(toHex(salt + 100)).slice(2)}`.slice(2, 2 + count);

/** The web app draws a QR code for up to 1,850 characters. Without the list, a link needs the hashes of eight parts. */
const MAX_LINK_LENGTH = { everything: 1_500, program: 1_850 };

test("a draw of seven names fits in a link and a QR code, with or without its list", async () => {
  const title = "Two tickets for the spring concert";
  const pkg = await examplePackage(draw, {
    text: "name\nAda Okafor\nBen Lindqvist\nChloé Martin\nDev Raman\nEmi Tanaka\nFola Adeyemi\nGus Novák\n",
    options: {
      seats: "3",
      seed: digits(64, 1),
      from: `round 21657413 of drand quicknet, for the draw "Spring concert 2027", signature ${digits(96, 2)}`,
    },
  });
  const run = await runPackage(pkg);
  assert.equal(run.kind, "ok");
  for (const shows of ["everything", "program"] as const) {
    const mocked = parseCertificate(market.certificate(run.output, { prepared: makePackage(pkg), shows, title }));
    // The mock's addresses and key are mostly zeros, which would pack better than real ones.
    const [requester, token, address, encryptionKey] = [40, 40, 40, 64].map(
      (count, index) => `0x${digits(count, 3 + index)}`,
    );
    const certificate = {
      ...mocked,
      market: getAddress(address as string),
      request: { ...mocked.request, requester, token, encryptionKey },
    } as Certificate;
    const part = certificateLinkPart(certificate);
    assert.ok(part.length <= MAX_LINK_LENGTH[shows], `${shows}: ${part.length} characters`);
    assert.equal(
      encodeCertificate(parseCertificate(`https://app.example/#/certificate/${part}`)),
      encodeCertificate(certificate),
    );
  }
});

test("a link preserves a binary result", () => {
  const certificate = parseCertificate(
    market.certificate(
      Uint8Array.from({ length: 20_000 }, (_, index) => index % 256),
      { title: "Bytes" },
    ),
  );
  assert.deepEqual(parseCertificate(`#/certificate/${certificateLinkPart(certificate)}`), certificate);
});

test("identifies a ready program by its hash, and accepts only the one that the job ran", async () => {
  const pkg = await examplePackage(draw);
  for (const shows of ["everything", "program"] as const) {
    const text = market.certificate("42\n", { prepared: makePackage(pkg), shows });
    const certificate = parseCertificate(text);
    assert.deepEqual([JSON.parse(text).version, certificate.package?.ready], [2, draw.sha256]);
    const checked = await checkCertificate(text, market);
    assert.deepEqual(checked.package?.files.get("draw.js"), pkg.files.get("draw.js"));
    const naming = async (hash: string) => (await checkCertificate(text.replace(draw.sha256, hash), market)).sentence;
    assert.match(
      await naming((findProgram("totals") as Program).sha256),
      /^Not accepted\..*(belong to this job|isn't part of it)/,
    );
    assert.match(await naming("0".repeat(64)), /^Not accepted\..*Update/);
  }
});

test("uses file version 2 only when needed, and version 1 has no title", async () => {
  assert.equal(JSON.parse(market.certificate("42\n")).version, 1);
  const titled = JSON.parse(market.certificate("42\n", { title: "Raffle" }));
  assert.equal(titled.version, 2);
  const read = parseCertificate(JSON.stringify(titled));
  assert.equal(read.version, 1, "in memory it keeps its released type");
  assert.deepEqual(parseCertificate(`#/certificate/${certificateLinkPart(read)}`), read);
  await assertCode(() => parseCertificate(JSON.stringify({ ...titled, version: 1 })), "CERTIFICATE_INVALID");
});

test("a title must be one short line", async () => {
  assert.equal(parseCertificateTitle(" Tombola à Noël 🎁 "), "Tombola à Noël 🎁");
  const json = JSON.parse(market.certificate("42\n", { title: "Raffle" }));
  for (const title of [" ", "a\nAccepted", "\u001b[2Ja", "a\u202eb", "x".repeat(101)]) {
    await assertCode(() => parseCertificateTitle(title), "CERTIFICATE_TITLE_INVALID");
    await assertCode(() => parseCertificate(JSON.stringify({ ...json, title })), "CERTIFICATE_INVALID");
  }
});
