// Adds a query market to the chain, and a data provider with one record.
import { poseidon2Artifact, queryMarketArtifact, sealedAnswerVerifierArtifact } from "@quorate/abi/artifacts";
import { keccak256 } from "viem";
import { deploy, newAddress } from "../support/holders.ts";
import type { Chain } from "./chain.ts";
import { type Member, runJson } from "./member.ts";

const DEFINITION = {
  version: 1,
  name: "payroll",
  history: false,
  attributes: [{ name: "income", unit: "EUR", scale: 0, signed: false, description: "Monthly income" }],
  scorecards: [],
};

/** Starts a data provider that knows the employee `E-1`, and returns its URL. The people join its query market. */
export async function startDataProvider(chain: Chain, operator: Member, people: readonly Member[]): Promise<string> {
  const client = await chain.addAccount();
  const poseidon = await deploy(client, poseidon2Artifact, []);
  const market = await deploy(client, queryMarketArtifact, [300, 604_800, poseidon.address]);

  // A trusted setup would take too long, so the development verifier's code stands in for its result.
  const verifier = { address: newAddress(), bytecode: sealedAnswerVerifierArtifact.deployedBytecode };
  await chain.anvil.test.setCode(verifier);
  const join = `network add test --query-market ${market.address} --verifier sealed-answer=${keccak256(verifier.bytecode)}`;
  await Promise.all([operator, ...people].map((member) => member.run(join)));

  operator.write("payroll.json", JSON.stringify(DEFINITION));
  const options = `--name Harbor --verifier sealed-answer=${verifier.address} --port 0 --yes`;
  const { settings } = await runJson(operator, `data-provider setup payroll.json ${options}`);
  operator.write(settings, JSON.stringify({ ...JSON.parse(operator.read(settings)), publish: { everyS: 0 } }));

  operator.write("payroll.csv", "employee,income\nE-1,950\n");
  await operator.run("data-provider import payroll.csv --yes");

  const [ready] = await operator.start("data-provider start --json").waitFor(/^.*"ready":true.*\n/m);
  return JSON.parse(ready).url;
}
