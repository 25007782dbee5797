// Anyone can put an address into an invitation. A data provider that answers only listed askers wants it signed.
import { FatalError, typedDomain, utf8 } from "@quorate/core/internal";
import type { ConsentRequest } from "@quorate/proofs/internal";
import { BaseError, type Hex, hashTypedData, keccak256, type TypedDataDefinition } from "viem";
import type { SigningWallet } from "../../chain/clients/market-client.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import type { AskerContext } from "../context.ts";

/** @throws FatalError `WALLET_REFUSED` */
export async function signInvitation(
  { client }: AskerContext,
  request: ConsentRequest,
  unsigned: object,
): Promise<Hex> {
  const account = requireAccount(client);
  try {
    return await (client.wallet as SigningWallet).signTypedData({ account, ...toTypedData(request, unsigned) });
  } catch (cause) {
    if (!(cause instanceof BaseError)) throw cause;
    throw new FatalError(
      "WALLET_REFUSED",
      `This data provider needs your signature on the link, but the wallet gave none: ${cause.shortMessage}`,
      { cause },
    );
  }
}

/** The EIP-712 digest that an asker signs. */
export function hashInvitation(request: ConsentRequest, unsigned: object): Hex {
  return hashTypedData(toTypedData(request, unsigned));
}

function toTypedData({ chainId, market, asker }: ConsentRequest, unsigned: object): TypedDataDefinition {
  const fields = [
    { name: "asker", type: "address" },
    { name: "contentHash", type: "bytes32" },
  ];
  return {
    domain: typedDomain({ chainId, market }),
    types: { Invitation: fields },
    primaryType: "Invitation",
    message: { asker, contentHash: keccak256(utf8(JSON.stringify(unsigned))) },
  };
}
