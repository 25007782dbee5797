import type { RequestListener } from "node:http";
import { bls12_381 } from "@noble/curves/bls12-381.js";
import { testBeacon } from "@quorate/sdk/internal/draws";
import { numberToBytes, pad, sha256, stringToBytes } from "viem";

/** Public on purpose: checkers accept this beacon only on a local chain. */
const SECRET_KEY = pad(stringToBytes("quorate test beacon"));
const PATH = new RegExp(`^/${testBeacon.hash}/public/(latest|[1-9]\\d{0,14})$`);

/** Signs a round of the test beacon, and returns the signature in hex. */
export function signTestRound(round: number): string {
  const { shortSignatures: bls } = bls12_381;
  return bls.Signature.toHex(bls.sign(bls.hash(sha256(numberToBytes(round, { size: 8 }), "bytes")), SECRET_KEY));
}

/**
 * Serves the test beacon's rounds like a drand relay. A round is published once the real clock or the chain's clock
 * reaches it.
 *
 * @param getTime - Unix seconds on the local chain, whose clock may be ahead of the real one.
 * @param next - Handles all other requests.
 */
export function serveTestBeacon(getTime: () => Promise<number>, next: RequestListener): RequestListener {
  return (request, response) => {
    const wanted = PATH.exec(request.url ?? "")?.[1];
    if (wanted === undefined) return next(request, response);
    const reply = (status: number, body: object): void => {
      response.writeHead(status, { "content-type": "application/json", "access-control-allow-origin": "*" });
      response.end(JSON.stringify(body));
    };
    getTime().then(
      (chainTime) => {
        const time = Math.max(chainTime, Math.floor(Date.now() / 1_000));
        const latest = Math.floor((time - testBeacon.genesis) / testBeacon.period) + 1;
        const round = wanted === "latest" ? latest : Number(wanted);
        if (round > latest) return reply(425, { error: "This round isn't out yet." });
        const signature = signTestRound(round);
        reply(200, { round, randomness: sha256(`0x${signature}`).slice(2), signature });
      },
      () => reply(503, { error: "The local chain doesn't answer." }),
    );
  };
}
