// Publishes the program, and writes the contract's constructor arguments.
import { loadProgram } from "quorate/sdk/node";
import { MAX_ORDER_RESULT_BYTES, publishOrderProgram, toOrderProgram, withAbiHelpers } from "quorate/sdk/orders";
import { parseUnits } from "viem";
import { writeDeployment } from "./deployment.ts";
import { maxPrice, quorate } from "./market.ts";

const { token, network } = quorate;
const { jobOrders, foundingProviders = [] } = network;
if (jobOrders === undefined || token === undefined) throw new Error("The network needs an order contract and a token.");

const source = await loadProgram({ program: "primes.py", limits: { outputBytes: MAX_ORDER_RESULT_BYTES } });
const program = toOrderProgram(withAbiHelpers(source));
await publishOrderProgram(quorate.client.client, { jobOrders, program });

writeDeployment({
  jobOrders,
  token: token.address,
  providers: foundingProviders.map(({ provider }) => provider),
  maxPrice: String(parseUnits(maxPrice, token.decimals)),
  programId: program.id,
  funder: quorate.address,
  address: null,
});
console.log(`Published program ${program.id}`);
