import { type MarketDomain, type SignedOffer, sealAad, sealTo } from "@quorate/core/internal";
import { bytesToHex, type Hex, hexToBytes } from "viem";

/**
 * Encrypts the package key to every provider in a panel, and returns the offers with their key wraps. All of them can
 * then read the package, including spares and shadows.
 *
 * @throws FatalError `ZERO_SHARED_SECRET` for a low-order encryption key.
 */
export function sealKeyWraps(params: {
  readonly jobId: Hex;
  readonly packageKey: Hex;
  readonly offers: readonly SignedOffer[];
  readonly domain: MarketDomain;
}): Promise<SignedOffer[]> {
  const { jobId, domain } = params;
  const plaintext = hexToBytes(params.packageKey);
  return Promise.all(
    params.offers.map(async (offer) => {
      const aad = sealAad({ jobId, provider: offer.provider, ...domain });
      const sealed = await sealTo({ recipient: offer.encryptionKey, purpose: "key-wrap", aad, plaintext });
      return { ...offer, keyWrap: bytesToHex(sealed) };
    }),
  );
}
