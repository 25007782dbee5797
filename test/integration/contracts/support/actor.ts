// An account on Hardhat's in-process network.
import { type TransactionRequest, type TransactionResponse, toQuantity, Wallet } from "ethers";
import type { network } from "hardhat";

type Provider = Awaited<ReturnType<typeof network.create>>["ethers"]["provider"];

/** Gas limit per transaction. */
const MAX_GAS = 2 ** 24;

/**
 * A wallet whose transactions are sent by impersonation, because signing, sender recovery and gas estimation would take
 * longer than the contracts do. As with an estimate, a failing call mines no block unless it has an explicit gas limit.
 */
export class Actor extends Wallet {
  readonly #node: Provider;
  #isKnown = false;

  constructor(key: string, node: Provider) {
    super(key, node);
    this.#node = node;
  }

  override async sendTransaction(request: TransactionRequest): Promise<TransactionResponse> {
    const { to, data, value, gasLimit } = await this.populateCall(request);
    const gas = toQuantity(gasLimit ?? MAX_GAS);
    const call = { from: this.address, to: to ?? undefined, data, value: toQuantity(value ?? 0), gas };
    this.#isKnown ||= await this.#node.send("hardhat_impersonateAccount", [this.address]);
    if (gasLimit === undefined) await this.#node.send("eth_call", [call, "pending"]);
    const hash = await this.#node.send("eth_sendTransaction", [call]);
    return (await this.#node.getTransaction(hash)) as TransactionResponse;
  }
}
