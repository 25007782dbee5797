// test/vectors: inputs, each with what core computes for it. Ethers and the contracts replay them, see
// test/integration/contracts. A new case is written with its inputs alone.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as core from "@quorate/core/internal";
import { hexToBytes } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { prettyJson } from "../lib/check.ts";
import { root } from "../lib/workspace.ts";

// biome-ignore lint/suspicious/noExplicitAny: a file of vectors says what it holds; the tests that replay it know the types.
type Case = any;

const { hex } = core;

/** By file, a case with its results. */
const results: Readonly<Record<string, (each: Case) => unknown>> = {
  "typed-data": async ({ domain, request, providerKey, termsHash, set, ...each }) => {
    const jobId = core.jobIdOf(request, domain);
    const signer = privateKeyToAccount(providerKey);
    const [offer, vote] = [each.offer, each.vote].map((part) => ({ ...part, jobId, provider: signer.address }));
    const commitment = core.commitmentOf(vote, domain);
    const signed = { jobId, termsHash, provider: signer.address, commitment };
    const signedCommitmentDigest = core.signedCommitmentDigest(signed, domain);
    const offerDigest = core.offerDigest(offer, domain);
    const setDigest = core.commitmentSetDigest({ jobId, termsHash, commitments: set }, domain);
    return {
      domain,
      request,
      jobId,
      providerKey,
      offer,
      offerDigest,
      offerSignature: await signer.sign({ hash: offerDigest }),
      vote,
      commitment,
      termsHash,
      signedCommitmentDigest,
      signedCommitmentSignature: await signer.sign({ hash: signedCommitmentDigest }),
      set,
      setDigest,
      setSignature: core.packSetSignature(await signer.sign({ hash: setDigest })),
    };
  },
  terms: ({ terms }) => ({ terms, hash: core.hashTerms(terms), escrow: core.escrowOf(terms) }),
  "commitment-chain": (each) => ({ ...each, chain: core.chainCommitments(each.jobId, each.commitments) }),
  keys: (each) => {
    const { jobId } = each;
    const packageKey = hexToBytes(each.packageKey);
    const secret = hexToBytes(each.secret);
    const content = hexToBytes(each.content);
    const { contentKey, leafKey } = core.derivePackageKeys(packageKey);
    const resultKey = core.deriveResultKey(packageKey, jobId);
    return {
      ...each,
      contentKey: hex(contentKey),
      leafKey: hex(leafKey),
      resultKey: hex(resultKey),
      contentHash: core.contentHashOf(contentKey, content),
      resultHash: core.resultHashOf(resultKey, content),
      salt: core.deriveSalt(secret, jobId),
      offerPublicKey: core.deriveOfferKeyPair(secret, jobId).publicKey,
    };
  },
  // Statuses on both sides of every deadline.
  histories: ({ statuses, settlement: _, ...history }) => ({
    ...history,
    escrow: core.escrowOf(history.terms),
    statuses: statuses.map(({ now }: Case) => ({ now, ...core.statusAt(history, now) })),
    settlement: core.settlementOf(history),
  }),
  standing: (series) => {
    let standing: core.Standing = core.unknownStanding;
    return series.map(({ verdict, openedAt, now }: Case) => {
      const change = core.standingAfter(standing, { verdict, openedAt, now });
      standing = change.standing;
      return { verdict, openedAt, now, ...change };
    });
  },
};

/** Recomputes the files in test/vectors. */
export async function generateVectors(): Promise<Readonly<Record<string, string>>> {
  const files = Object.entries(results).map(async ([name, compute]) => {
    const path = `test/vectors/${name}.json`;
    // Amounts are decimal strings.
    const { about, cases } = JSON.parse(readFileSync(join(root, path), "utf8"), (_, value) =>
      typeof value === "string" && /^\d+$/.test(value) ? BigInt(value) : value,
    );
    return [path, prettyJson({ about, cases: await Promise.all(cases.map(compute)) })] as const;
  });
  return Object.fromEntries(await Promise.all(files));
}
