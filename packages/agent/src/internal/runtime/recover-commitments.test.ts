import assert from "node:assert/strict";
import { test } from "node:test";
import { testHash } from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import { encodePacked, keccak256 } from "viem";
import { listClaimedCommitments, recoverCommitments } from "./recover-commitments.ts";

const claim = (place: number, id = place) => ({ place, commitment: testHash(id) });

test("takes candidates from commitments and signed sets, and from no other message", () => {
  const envelopes = [
    { kind: "commitment", body: claim(2) },
    { kind: "set-commitment", body: claim(3) },
    { kind: "set-signature", body: { place: 4, commitments: [testHash(0), testHash(1)] } },
    { kind: "delivery", body: { place: 5 } },
  ];

  assert.deepEqual(
    listClaimedCommitments(envelopes as unknown as Envelope[]),
    [2, 3, 0, 1].map((place) => claim(place)),
  );
});

test("gives up after 15,000 hashes, however many candidates a stranger has added", () => {
  const [jobId, genuine] = [testHash(1), claim(0, 99_999)];
  const commitmentChain = keccak256(encodePacked(["bytes32", "uint256", "bytes32"], [jobId, 0n, genuine.commitment]));
  const junk = Array.from({ length: 15_000 }, (_, id) => claim(0, id));
  const job = { jobId, commitmentChain, known: [], missing: [0] };

  assert.deepEqual(recoverCommitments(job, [...junk.slice(1), genuine]), [genuine]);
  assert.equal(recoverCommitments(job, [...junk, genuine]), undefined);
});
