import assert from "node:assert/strict";
import { test } from "node:test";
import { deflateSync } from "node:zlib";
import { findProgram, type Program } from "@quorate/programs";
import { testAddress, testHash } from "@quorate/testkit";
import { getAddress, hexToBytes } from "viem";
import { buildLink, ELECTION } from "../../testing/opened-link.ts";
import { encodeAnnouncement, type LinkAnnouncement, parseAnnouncement } from "./announcement.ts";
import { formatLink, generateLinkKey, isLink, parseLink } from "./link.ts";
import { encodeLinkFile, isLinkFile, parseLinkFile } from "./link-file.ts";
import { MAX_INFLATED_BYTES, seal, unseal } from "./seal.ts";

const link = { hash: testHash(7), key: generateLinkKey() };
const roundTrip = (announcement: LinkAnnouncement): LinkAnnouncement =>
  parseAnnouncement(JSON.parse(JSON.stringify(encodeAnnouncement(announcement))));

test("a link adds 72 characters to its app's address, and never ends with one that messengers drop", () => {
  for (let tries = 0; tries < 200; tries++) {
    const made = { ...link, key: generateLinkKey() };
    const text = formatLink("https://market.example", made);

    assert.match(text, /^https:\/\/market\.example\/#\/link\/[\w-]{63}[a-zA-Z\d]$/);
    assert.deepEqual(parseLink(` ${text}).\n`), made);
  }
});

test("a link that is cut off is still taken for one, and refused", () => {
  const cut = formatLink("https://market.example", link).slice(0, -1);

  assert.ok(isLink(cut));
  assert.throws(() => parseLink(cut), { code: "LINK_INVALID" });
  assert.ok(!isLink("https://market.example/#/certificate/2.abc"));
});

test("only a link's key opens its content", async () => {
  const sealed = (await seal({ name: "Board election" }, link.key)) ?? assert.fail();

  assert.deepEqual(await unseal(sealed, link.key), { name: "Board election" });
  assert.equal(await unseal(sealed, generateLinkKey()), undefined);
  assert.equal(await unseal(sealed.subarray(0, -1), link.key), undefined);
});

test("content that inflates beyond the limit is neither sealed nor opened", async () => {
  const text = " ".repeat(MAX_INFLATED_BYTES);
  const iv = new Uint8Array(12);
  const key = await crypto.subtle.importKey("raw", new Uint8Array(hexToBytes(link.key)), "AES-GCM", false, ["encrypt"]);
  const bomb = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, key, deflateSync(JSON.stringify(text)));

  assert.equal(await seal(text, link.key), undefined);
  assert.equal(await unseal(Buffer.concat([iv, new Uint8Array(bomb)]), link.key), undefined);
});

test("a link's file has the link and its blocks", () => {
  const opened = buildLink(ELECTION);
  const file = encodeLinkFile(opened);

  assert.ok(isLinkFile(file));
  assert.deepEqual(parseLinkFile(file), { ...opened.link, blocks: [opened.block] });
  assert.throws(() => parseLinkFile(file.replace('"version": 1', '"version": 2')), { code: "LINK_INVALID" });
});

test("an announcement has no value of a private filter, and ignores its column", () => {
  const where = {
    Email: { keep: ["ada@club.example"], public: false },
    Status: { keep: ["Paid"], skip: ["Test"], public: true },
  };
  const announcement = { ...ELECTION, mapping: { version: 1, columns: {}, ignore: [], where } } as const;
  const { mapping } = roundTrip(announcement);

  assert.doesNotMatch(JSON.stringify(encodeAnnouncement(announcement)), /ada@/);
  assert.deepEqual(mapping?.where, { Status: { keep: ["Paid"], skip: ["Test"], public: true } });
  assert.deepEqual(mapping?.ignore, ["Email"]);
});

test("a filter that doesn't say whether it's public isn't announced", () => {
  const where = { Status: { keep: ["Paid"], public: true }, Email: { keep: ["ada@club.example"] } };
  const mapping = { version: 1, columns: {}, ignore: [], where } as const;
  assert.throws(() => encodeAnnouncement({ ...ELECTION, mapping }), { message: /"public": true or false/ });
});

for (const [what, changes, message] of [
  ["a count that a tie could stop", { program: findProgram("stv@1.1"), settings: { seats: "1" } }, /its candidates/],
  ["a draw with its seed", { program: findProgram("draw"), settings: { seed: "00" } }, /leave out the seed/],
  ["a program that isn't built in", { program: { ...ELECTION.program, sha256: "0".repeat(64) } }, /built-in/],
  ["a missing setting", { settings: { candidates: "Ada; Bela" } }, /needs the option "winners"/],
  ["an unknown setting", { settings: { ...ELECTION.settings, prize: "1" } }, /no option "prize"/],
  ["a line break in a setting", { settings: { ...ELECTION.settings, seats: "1\nties=Ada" } }, /line break/],
] as const) {
  test(`${what} can be neither announced nor read`, () => {
    const announcement = { ...ELECTION, ...changes } as LinkAnnouncement;
    const { sha256 } = announcement.program as Program;
    const forged = { ...(encodeAnnouncement(ELECTION) as object), program: sha256, settings: announcement.settings };

    assert.throws(() => encodeAnnouncement(announcement), { code: "USAGE_PROGRAM", message });
    assert.throws(() => parseAnnouncement(forged), { code: "LINK_INVALID" });
  });
}

test("an announcement can't bring a date, or a name that could pass for another", () => {
  const json = encodeAnnouncement(ELECTION) as object;

  assert.equal(parseAnnouncement(json).name, ELECTION.name);
  assert.throws(() => parseAnnouncement({ ...json, notBefore: 1 }), { code: "LINK_INVALID" });
  assert.throws(() => parseAnnouncement({ ...json, name: "Board\u202eelection" }), { code: "LINK_INVALID" });
});

test("an announcement leaves out blank settings and an empty list of filters, and can't have broken text", () => {
  const mapping = { version: 1, columns: {}, ignore: [] } as const;
  const read = roundTrip({ ...ELECTION, mapping, settings: { ...ELECTION.settings, withdrawn: " " } });
  assert.deepEqual([read.settings, read.mapping], [ELECTION.settings, mapping]);

  const broken = { ...ELECTION, settings: { seats: "1", candidates: "Ada; Bela\ud800" } };
  assert.throws(() => roundTrip(broken), { code: "LINK_INVALID" });
});

test("a reader drops a private filter that an announcement has after all", () => {
  const mapping = { version: 1, where: { Email: { keep: ["ada@club.example"], public: false } } };
  const read = parseAnnouncement({ ...(encodeAnnouncement(ELECTION) as object), mapping });
  assert.deepEqual(read.mapping, { version: 1, columns: {}, ignore: ["Email"] });
});

test("a draw is announced under its cleaned name", () => {
  const raffle = { ...ELECTION, name: " May  raffle", program: findProgram("draw") as Program, settings: {} };
  assert.equal(roundTrip(raffle).name, "May raffle");
});

test("readers get every rule that was announced", () => {
  const filter = { keep: ["a", "b"], skip: ["c", "d"], public: true };
  const roles = { columns: { 1: "A", 2: "B" }, unique: "ID", time: "At", ignore: ["X", "Y"] };
  const mapping = {
    version: 1,
    ...roles,
    where: { C: filter, D: filter },
    sheet: "May",
    endsWithTotal: false,
  } as const;
  const [market, requester] = [getAddress(testAddress(0xa)), getAddress(testAddress(0xb))];
  const announcement = { ...ELECTION, market, requester, mapping, keepLines: [2, 3], skipLines: [4, 5] };

  assert.deepEqual(roundTrip(announcement), announcement);
});

test("finds a pasted link among words, line breaks, quote marks and tracking parameters", () => {
  const made = { hash: `0x${"ab".repeat(32)}`, key: generateLinkKey(Uint8Array.of(1)) } as const;
  const link = formatLink("https://market.example", made);

  for (const text of [
    `Our election: ${link} Please check it.`,
    `${link}?utm_source=mail&x=1`,
    link.replace("/#", "/?utm_source=mail#"),
    `<${link.slice(0, 50)}\r\n${link.slice(50)}>`,
    `> See ${link.slice(0, 26)}\n> ${link.slice(26, 60)}\n> ${link.slice(60)}\nThanks\nAda`,
    `${link}\n\n${link}`,
  ])
    assert.deepEqual([isLink(text), parseLink(text)], [true, made], text);

  const other = formatLink("https://market.example", { ...made, hash: `0x${"cd".repeat(32)}` });
  assert.throws(() => parseLink(`${link} or ${other}`), /several links/);
  assert.throws(() => parseLink(`${link}x`), { code: "LINK_INVALID" });
});
