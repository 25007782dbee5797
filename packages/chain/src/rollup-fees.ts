import { type Address, type PublicClient, parseAbi } from "viem";

/** OP Stack chains, such as Base and Optimism, charge fees besides gas. This predeploy quotes them. */
const GAS_PRICE_ORACLE: Address = "0x420000000000000000000000000000000000000F";
const oracleAbi = /* @__PURE__ */ parseAbi([
  "function getL1FeeUpperBound(uint256 unsignedTxSize) view returns (uint256)",
  "function getOperatorFee(uint256 gasUsed) view returns (uint256)",
]);

/** Arbitrum charges for data in extra gas. This precompile quotes it. */
const ARB_GAS_INFO: Address = "0x000000000000000000000000000000000000006C";

type Reader = Pick<PublicClient, "getCode" | "readContract">;
type TransactionSize = { readonly bytes: bigint; readonly gas: bigint };

/** Reads an OP Stack chain's L1 data fee and operator fee for a transaction, in wei. Undefined on other chains. */
export async function readOpStackFee(node: Reader, { bytes, gas }: TransactionSize): Promise<bigint | undefined> {
  if ((await node.getCode({ address: GAS_PRICE_ORACLE })) === undefined) return undefined;

  const oracle = { address: GAS_PRICE_ORACLE, abi: oracleAbi } as const;
  const [data, operator] = await Promise.all([
    node.readContract({ ...oracle, functionName: "getL1FeeUpperBound", args: [bytes] }),
    // Chains from before the Isthmus upgrade don't have it.
    node.readContract({ ...oracle, functionName: "getOperatorFee", args: [gas] }).catch(() => 0n),
  ]);
  return data + operator;
}

/** Reads what a transaction costs besides its execution on OP Stack or Arbitrum, in wei. Undefined on other chains. */
export async function readRollupFee(node: Reader, size: TransactionSize): Promise<bigint | undefined> {
  const fee = await readOpStackFee(node, size);
  if (fee !== undefined) return fee;
  if ((await node.getCode({ address: ARB_GAS_INFO })) === undefined) return undefined;

  const [perTransaction, perByte] = await node.readContract({
    address: ARB_GAS_INFO,
    abi: parseAbi(["function getPricesInWei() view returns (uint256, uint256, uint256, uint256, uint256, uint256)"]),
    functionName: "getPricesInWei",
  });
  return perTransaction + perByte * size.bytes;
}
