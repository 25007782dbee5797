import assert from "node:assert/strict";
import { test } from "node:test";
import { buildPackage } from "@quorate/testkit";
import fc from "fast-check";
import { pad, unpad } from "./crypto/padding.ts";
import { isQuorateError } from "./errors.ts";
import { cidOf, DAG_PB_CODEC, digestOf, isCid } from "./packaging/block.ts";
import { decodePackage, encodePackage } from "./packaging/package.ts";
import { encryptPackage, readPackageRoot } from "./packaging/package-cipher.ts";
import { dayReadings } from "./parsing/date-input.ts";

const encrypted = encryptPackage(new Uint8Array(2_500_000), new Uint8Array(32).fill(3));
const [root] = encrypted.blocks as [(typeof encrypted.blocks)[number]];

/** Samples with a few bytes replaced, deleted or inserted. */
function damaged(sample: Uint8Array): fc.Arbitrary<Uint8Array> {
  const damage = fc.record({ at: fc.nat(sample.length), cut: fc.nat(3), bytes: fc.uint8Array({ maxLength: 3 }) });
  return fc
    .array(damage, { maxLength: 2 })
    .map((damages) =>
      damages.reduce<Uint8Array>(
        (whole, { at, cut, bytes }) =>
          Uint8Array.from([...whole.subarray(0, at), ...bytes, ...whole.subarray(at + cut)]),
        sample,
      ),
    );
}

/** Asserts that the encoding is canonical: whatever decodes must encode to the same bytes. */
function assertOneEncoding<T>(
  sample: Uint8Array,
  { read, write, code, seed }: { read(bytes: Uint8Array): T; write(value: T): Uint8Array; code: string; seed: number },
): void {
  assert.deepEqual(write(read(sample)), sample);
  fc.assert(
    fc.property(damaged(sample), (bytes) => {
      let value: T;
      try {
        value = read(bytes);
      } catch (error) {
        assert.ok(isQuorateError(error, code), error as Error);
        return;
      }
      assert.deepEqual(write(value), bytes);
    }),
    { seed, numRuns: 500 },
  );
}

test("packages, failures and padding have canonical encodings", () => {
  const sample = encodePackage(buildPackage());
  assertOneEncoding(sample, { read: decodePackage, write: encodePackage, code: "PACKAGE_MALFORMED", seed: 1 });
  const read = (bytes: Uint8Array): Uint8Array => unpad(bytes, 64);
  const write = (content: Uint8Array): Uint8Array => pad(content, 64);
  assertOneEncoding(pad(new Uint8Array(20), 64), { read, write, code: "PADDING_MALFORMED", seed: 3 });
});

test("a package root has a canonical encoding, whatever its hash", () => {
  const rootOf = (bytes: Uint8Array): unknown => readPackageRoot(digestOf(cidOf(DAG_PB_CODEC, bytes)), bytes);
  const known = JSON.stringify(rootOf(root.bytes));
  fc.assert(
    fc.property(damaged(root.bytes), (bytes) => {
      try {
        // A different leaf makes a different, valid root.
        if (!Buffer.from(bytes).equals(root.bytes)) assert.notEqual(JSON.stringify(rootOf(bytes)), known);
      } catch (error) {
        assert.ok(isQuorateError(error, "PACKAGE_MALFORMED"), error as Error);
      }
    }),
    { seed: 4, numRuns: 500 },
  );
});

test("a CID has one canonical form", () => {
  const character = fc.constantFrom(..."abcdefghijklmnopqrstuvwxyz234567A=1");
  fc.assert(
    fc.property(fc.nat(root.cid.length - 1), character, (at, other) => {
      const cid = root.cid.slice(0, at) + other + root.cid.slice(at + 1);
      // Any digest is valid, but two characters also hold other bits.
      const isDigest = at > 7 && at < root.cid.length - 1 && /[a-z2-7]/.test(other);
      if (isDigest || cid === root.cid) assert.ok(isCid(cid));
      else if (at < 7 || !/[a-z2-7]/.test(other)) assert.ok(!isCid(cid));
    }),
    { seed: 5, numRuns: 500 },
  );
});

test("every interpretation of a date input is a real, unambiguous date", () => {
  const part = fc.oneof(fc.nat(40), fc.integer({ min: 1_900, max: 2_100 })).map(String);
  const mark = fc.constantFrom(".", "-", "/", "", " ", "\u200e-");
  const typed = fc.tuple(part, mark, part, mark, part).map((parts) => parts.join(""));
  fc.assert(
    fc.property(typed, (text) => {
      const days = dayReadings(text);
      assert.ok(days.length <= 2);
      for (const day of days) {
        assert.equal(new Date(`${day}T00:00:00Z`).toISOString().slice(0, 10), day);
        assert.deepEqual(dayReadings(day), [day]);
      }
    }),
    { seed: 6, numRuns: 2_000 },
  );
});
